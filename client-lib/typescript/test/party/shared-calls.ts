import { create, fromBinary, type MessageInitShape, toBinary } from '@bufbuild/protobuf';
import { SharedReplySchema, SharedRequestSchema } from '../../src/generated/morphogen/v1/shared_calls_pb.js';

/** Small, so that views come in several. */
const PIECE_BYTES = 1000;

/** Where a fake process writes a call's messages, or the text of its failure. */
export interface Replies {
  send(message: Uint8Array | string): void;
  close(code: number): void;
}

export type Service = (method: string, request: Uint8Array, replies: Replies) => void;

/** Serves one message of a shared connection. Every call but a watch ends when the service returns. */
export function serveShared(message: Uint8Array, send: (reply: Uint8Array) => void, service: Service): void {
  const { callId, method, request, cancel } = fromBinary(SharedRequestSchema, message);
  const reply = (fields: Omit<MessageInitShape<typeof SharedReplySchema>, '$typeName' | '$unknown'>): void =>
    send(toBinary(SharedReplySchema, create(SharedReplySchema, { ...fields, callId })));
  if (callId === 0n || cancel) {
    return cancel ? undefined : reply({});
  }
  service(method, request, {
    send(answer) {
      if (typeof answer === 'string') {
        return reply({ endsCall: true, failure: JSON.parse(answer) });
      }
      for (let at = 0; at <= answer.length; at += PIECE_BYTES) {
        reply({ piece: answer.subarray(at, at + PIECE_BYTES), endsMessage: at + PIECE_BYTES > answer.length });
      }
    },
    close() {},
  });
  if (!method.endsWith('/Watch')) {
    reply({ endsCall: true });
  }
}

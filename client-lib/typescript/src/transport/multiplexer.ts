import { create, fromBinary, type MessageInitShape, toBinary } from '@bufbuild/protobuf';
import { concatBytes } from '@noble/hashes/utils.js';
import { MorphogenError, reported } from '../failure.js';
import { SharedReplySchema, SharedRequestSchema } from '../generated/morphogen/v1/shared_calls_pb.js';
import type { Call, Listener } from './call.js';
import { type Connection, MAX_MESSAGE_BYTES } from './connection.js';

const MAX_CALLS = 32;
const MAX_PIECES = 4096;
const IDLE_MILLIS = 60_000;

/** The calls that share one connection ("Over WebSocket" in docs/protocol/services.md). */
export class Multiplexer implements Listener {
  private readonly calls = new Map<bigint, { listener: Listener; pieces: Uint8Array[]; length: number }>();
  private readonly pings: (() => void)[] = [];
  private lastId = 0n;
  private idle: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly connection: Connection) {}

  /** No further call waits for a handshake, which may hang. */
  get hasRoom(): boolean {
    return this.connection.isOpen && this.calls.size < MAX_CALLS;
  }

  start(method: string, request: Uint8Array, listener: Listener): Call {
    const callId = ++this.lastId;
    clearTimeout(this.idle);
    this.calls.set(callId, { listener, pieces: [], length: 0 });
    this.send({ callId, method, request });
    return {
      ping: () =>
        new Promise((resolve) => {
          this.pings.push(resolve);
          this.send({});
        }),
      close: () => this.cancel(callId),
    };
  }

  received(message: Uint8Array): void {
    // On a slow line, the reply to a ping may wait behind a block.
    this.pings.splice(0).forEach((answered) => answered());
    const { callId, piece, endsMessage, endsCall, failure } = fromBinary(SharedReplySchema, message);
    const call = this.calls.get(callId);
    if (call === undefined) {
      return;
    }
    if (endsCall) {
      this.calls.delete(callId);
      if (this.calls.size === 0) {
        this.idle = setTimeout(() => this.connection.end(), IDLE_MILLIS);
      }
      const { name } = this.connection;
      return call.listener.ended(failure && reported(name, failure.reason, failure.message, failure.facts));
    }
    call.length += piece.length;
    // A copy does not keep the rest of the reply in memory.
    if (call.pieces.push(piece.slice()) > MAX_PIECES || call.length > MAX_MESSAGE_BYTES) {
      throw new RangeError('a message is too long');
    }
    if (endsMessage) {
      call.length = 0;
      call.listener.received(concatBytes(...call.pieces.splice(0)));
    }
  }

  ended(failure?: MorphogenError): void {
    clearTimeout(this.idle);
    const why = failure ?? new MorphogenError('UNAVAILABLE', `${this.connection.name}: closed the connection.`);
    const open = [...this.calls.values()];
    this.calls.clear();
    open.forEach(({ listener }) => listener.ended(why));
  }

  private cancel(callId: bigint): void {
    if (!this.calls.delete(callId)) {
      return;
    }
    if (this.calls.size > 0) {
      this.send({ callId, cancel: true });
    } else {
      // The call may have been given up because the connection is dead.
      this.connection.end();
    }
  }

  private send(fields: MessageInitShape<typeof SharedRequestSchema>): void {
    this.connection.send(toBinary(SharedRequestSchema, create(SharedRequestSchema, fields)));
  }
}

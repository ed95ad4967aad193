import { once } from 'node:events';
import { connect, createServer } from 'node:net';

const VERSION = 5;
const NO_AUTHENTICATION = 0;
const PASSWORD = 2;
const IPV4 = 1;

/** @typedef {{ user: string, targetPort: number, ownPort: number, isOpen: () => boolean }} Connection */

/** Starts a SOCKS5 proxy that reaches loopback only. `connections` lists what it has opened. */
export async function startSocks() {
  /** @type {Connection[]} */
  const connections = [];
  const sockets = new Set();
  const kept = (socket) => (sockets.add(socket.on('error', () => {})), socket);
  /** @param {import('node:net').Socket} client */
  async function serve(client) {
    const { user, host, port } = await handshake(client);
    if (host !== '127.0.0.1') throw new Error(`${host} is not loopback`);
    const target = kept(connect({ host, port, noDelay: true }));
    await once(target, 'connect');
    connections.push({ user, targetPort: port, ownPort: target.localPort, isOpen: () => !client.destroyed });
    client.write(Buffer.from([VERSION, 0, 0, IPV4, 0, 0, 0, 0, 0, 0]));
    client.pipe(target).pipe(client);
  }
  const server = createServer({ noDelay: true }, (client) => void serve(kept(client)).catch(() => client.destroy()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const stop = () => (sockets.forEach((socket) => socket.destroy()), server.close());
  return { url: `socks5h://127.0.0.1:${server.address().port}`, connections, stop };
}

/**
 * Reads a client's request by RFC 1928, and any credentials by RFC 1929.
 *
 * @param {import('node:net').Socket} client
 */
async function handshake(client) {
  /** @type {(length: number) => Promise<Buffer>} */
  const read = async (length) => client.read(length) ?? once(client, 'readable').then(() => read(length));
  const counted = async () => read((await read(1))[0]);
  await read(1);
  const hasPassword = (await counted()).includes(PASSWORD);
  client.write(Buffer.from([VERSION, hasPassword ? PASSWORD : NO_AUTHENTICATION]));
  let user = '';
  if (hasPassword) {
    await read(1);
    user = [await counted(), await counted()].join(':');
    client.write(Buffer.from([1, 0]));
  }
  const host = (await read(4))[3] === IPV4 ? (await read(4)).join('.') : (await counted()).toString();
  return { user, host, port: (await read(2)).readUInt16BE() };
}

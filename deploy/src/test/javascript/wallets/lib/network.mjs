import { once } from 'node:events';
import { connect, createServer } from 'node:net';

/** @typedef {{ url: string, stop: () => unknown }} Listening */

/** TCP relays on loopback that fail together, as a laptop's network does. */
export class Network {
  isOffline = false;
  /** @type {number[]} When each connection was tried. */
  attempts = [];
  /** @type {Set<import('node:net').Socket>} */
  #sockets = new Set();

  /** Lets the open connections fall silent. New ones work. */
  change() {
    this.#sockets.forEach((socket) => socket.unpipe());
  }

  /** Ends all connections, and resets new ones until `isOffline` is cleared. */
  disconnect() {
    this.isOffline = true;
    this.attempts = [];
    this.#sockets.forEach((socket) => socket.destroy());
  }

  /**
   * Puts a relay before a server.
   *
   * @param {Listening} target
   * @returns {Promise<Listening>}
   */
  async relay(target) {
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
      this.attempts.push(performance.now());
      if (this.isOffline) return void client.on('error', () => {}).resetAndDestroy();
      const party = connect({ host: '127.0.0.1', port: Number(new URL(target.url).port), noDelay: true });
      for (const socket of [client, party]) {
        this.#sockets.add(socket.on('error', () => {}).on('close', () => this.#sockets.delete(socket)));
      }
      client.pipe(party).pipe(client);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const stop = () => {
      this.disconnect();
      server.close();
      return target.stop();
    };
    return { url: `http://127.0.0.1:${server.address().port}`, stop };
  }
}

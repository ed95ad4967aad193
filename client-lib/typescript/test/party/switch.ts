import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { TestContext } from 'node:test';

export type State = 'running' | 'frozen' | 'stopped';

/** A TCP proxy that lets the server behind it seem frozen, as by SIGSTOP, or stopped. */
export class Switch {
  url = '';
  private current: State = 'running';
  private readonly sockets = new Set<Socket>();

  static async before(t: TestContext, url: string): Promise<Switch> {
    const made = new Switch();
    const server = createServer((near) => {
      const far = connect(Number(new URL(url).port), '127.0.0.1');
      made.forward(near, far);
      made.forward(far, near);
    });
    await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
    t.after(() => {
      made.state = 'stopped';
      server.close();
    });
    made.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    return made;
  }

  set state(state: State) {
    this.current = state;
    this.sockets.forEach((socket) => this.apply(socket));
  }

  private forward(from: Socket, to: Socket): void {
    this.sockets.add(from);
    from.on('data', (data) => to.write(data));
    // `close` follows.
    from.on('error', () => {});
    from.on('close', () => {
      this.sockets.delete(from);
      to.end();
    });
    this.apply(from);
  }

  private apply(socket: Socket): void {
    socket[({ running: 'resume', frozen: 'pause', stopped: 'destroy' } as const)[this.current]]();
  }
}

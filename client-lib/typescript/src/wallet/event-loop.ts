const { setImmediate } = globalThis as { setImmediate?: (task: () => void) => unknown };

/** Runs a task after the events that wait. Browsers have no setImmediate, and slow down the timers of a hidden page. */
export function afterPendingEvents(task: () => void): void {
  if (setImmediate !== undefined) {
    setImmediate(task);
    return;
  }
  const { port1, port2 } = new MessageChannel();
  port1.addEventListener('message', () => {
    port1.close();
    task();
  });
  port1.start();
  port2.postMessage(undefined);
}

const { setImmediate } = globalThis as { setImmediate?: (task: () => void) => unknown };

/**
 * Runs a task after the event loop's pending events. Uses a MessageChannel in browsers, which lack setImmediate and
 * throttle timers in hidden tabs.
 */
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

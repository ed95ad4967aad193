/** How long work may hold the event loop before it lets a page paint. */
const SLICE_MILLIS = 10;

let sliceBegan = 0;

/**
 * Lets the event loop run if the present slice of work is used up; long loops await this after each step. It takes a
 * message and no timer, which a browser delays by up to a second in a hidden tab.
 */
export async function yieldIfDue(): Promise<void> {
  if (performance.now() - sliceBegan < SLICE_MILLIS) {
    return;
  }
  const { port1, port2 } = new MessageChannel();
  await new Promise((resolve) => {
    port1.addEventListener('message', resolve);
    port1.start();
    port2.postMessage(0);
  });
  port1.close();
  sliceBegan = performance.now();
}

/** Maps the items one after another, and yields in between. */
export async function mapYielding<T, R>(
  items: readonly T[],
  step: (item: T, index: number) => R | Promise<R>,
): Promise<R[]> {
  const results: R[] = [];
  for (const [index, item] of items.entries()) {
    results.push(await step(item, index));
    await yieldIfDue();
  }
  return results;
}

// Counts the round trips, one after another, that Helios makes to its execution client. Runs in Node.js and in a page.
//
// Replies are held back and handed over together, with their bodies already read. Helios then needs nothing but microtasks
// to send every request that they allow, and those have all run before the next task. So no delay can change the count.

/** @typedef {{ result?: unknown, error?: string, steps: number }} Answer */

const nextTask = () => new Promise((run) => setTimeout(run));

/** @param {Response} response */
async function withBodyRead(response) {
  const body = await response.arrayBuffer();
  return Object.assign(response, { arrayBuffer: async () => body });
}

/**
 * Has Helios answer one request. Only one may run at a time.
 *
 * @param {{ request: (request: object) => Promise<unknown> }} helios
 * @param {{ method: string, params: unknown[] }} request
 * @returns {Promise<Answer>}
 */
export async function askInSteps(helios, request) {
  const { fetch } = globalThis;
  /** @type {{ reply: Promise<Response>, release: (reply: Promise<Response>) => void }[]} */
  const held = [];
  // Helios posts to its execution client, and only gets from its consensus client.
  globalThis.fetch = (input, init) =>
    input.method === 'POST'
      ? new Promise((release) => held.push({ reply: fetch(input, init).then(withBodyRead), release }))
      : fetch(input, init);
  let answer;
  let steps = 0;
  void helios.request(request).then(
    (result) => (answer = { result }),
    (error) => (answer = { error: error.message }),
  );
  for (await nextTask(); !answer || held.length > 0; await nextTask()) {
    const step = held.splice(0);
    await Promise.allSettled(step.map(({ reply }) => reply));
    step.forEach(({ reply, release }) => release(reply));
    if (step.length > 0) steps++;
  }
  globalThis.fetch = fetch;
  return { ...answer, steps };
}

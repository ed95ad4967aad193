// Keeps the dashboard current, and posts its forms in place. The gateway renders and escapes all that is shown.
const REFRESH_MILLIS = 2000;
const TIMEOUT_MILLIS = 10_000;
/** After this time without an answer, the page no longer vouches for what it shows. */
const MAX_SILENCE_MILLIS = 6000;
const TICK_MILLIS = 500;
/** Longer than a double click. */
const SETTLE_MILLIS = 700;

// Times are the wall clock's, since the time that a laptop sleeps belongs to an age.
let heardAt = Date.now();
let answeredAt = Date.now();
let rowsMovedAt = -Infinity;
/** Counts the requests, so that a page which was overtaken is not shown. */
let requests = 0;
let shownRequest = 0;
let wasReady = true;
/** @type {AbortController | undefined} */
let lookup;

const byId = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));

/**
 * Fetches the page anew, and shows its live parts. Returns the reason if that fails.
 *
 * @param {RequestInit} request
 * @param {number} millis
 * @returns {Promise<Document | string>}
 */
async function load(request, millis) {
  const number = ++requests;
  const timeout = AbortSignal.timeout(millis);
  try {
    const signal = request.signal ? AbortSignal.any([request.signal, timeout]) : timeout;
    const response = await fetch(location.href, { ...request, signal });
    const text = await response.text();
    if (!response.ok) {
      return text;
    }
    const page = new DOMParser().parseFromString(text, 'text/html');
    if (request.method === 'POST' || number > shownRequest) {
      // A form's page is rendered when its work ends, so it is newer than the refreshes that began meanwhile.
      shownRequest = request.method === 'POST' ? requests : number;
      show(page);
    }
    return page;
  } catch {
    return timeout.aborted
      ? `The gateway has not answered within ${duration(millis)}.`
      : 'The gateway is not responding. Check that it is still running.';
  }
}

/**
 * Changes only what differs, so that focus, selection and a click under way stay.
 *
 * @param {Node} part
 * @param {Node} fresh
 */
function update(part, fresh) {
  const [olds, news] = [Array.from(part.childNodes), Array.from(fresh.childNodes)];
  if (olds.length === news.length) {
    olds.forEach((old, i) =>
      old.cloneNode().isEqualNode(news[i].cloneNode())
        ? update(old, news[i])
        : old.replaceWith(news[i].cloneNode(true)),
    );
  } else if (part instanceof Element) {
    part.replaceChildren(...news.map((node) => node.cloneNode(true)));
  }
}

/**
 * Shows a sentence in place of a part's content.
 *
 * @param {string} id
 * @param {string} className
 * @param {string} textContent
 */
function say(id, className, textContent) {
  const fresh = document.createElement('div');
  fresh.append(Object.assign(document.createElement('p'), { className, textContent }));
  update(byId(id), fresh);
}

/** @param {Document} page */
function show(page) {
  const focused = document.activeElement;
  const around = /** @type {HTMLElement | null | undefined} */ (focused?.closest('[data-live]'));
  const rows = () => Array.from(byId('pending').querySelectorAll('button'), ({ id }) => id).join();
  const rowsBefore = rows();
  heardAt = Date.now();
  document.title = page.title;
  document.body.classList.remove('stale');
  document.querySelectorAll('[data-live]').forEach((part) => update(part, page.getElementById(part.id) ?? part));
  if (rowsBefore !== '' && rows() !== rowsBefore) {
    rowsMovedAt = Date.now();
  }
  if (focused?.isConnected === false) {
    (document.getElementById(focused.id) ?? around)?.focus({ preventScroll: true });
  }
  tick();
}

/**
 * Says that the gateway is not heard, and greys out what it said last.
 *
 * @param {string} tone
 * @param {string} why
 */
function showSilence(tone, why) {
  document.title = 'No answer: Morphogen gateway';
  document.body.classList.add('stale');
  say('state', `box ${tone}`, `${why} What follows is from ${new Date(heardAt).toLocaleTimeString()}.`);
}

/** @param {number} millis */
function duration(millis) {
  const seconds = Math.max(0, Math.floor(millis / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 2 * 3600) return `${Math.floor(seconds / 60)} minutes`;
  return seconds < 2 * 86_400 ? `${Math.floor(seconds / 3600)} hours` : `${Math.floor(seconds / 86_400)} days`;
}

/** Lets all that the page shows age, whether or not the gateway answers. */
function tick() {
  if (Date.now() - heardAt > MAX_SILENCE_MILLIS && !document.body.classList.contains('stale')) {
    showSilence('warning', 'Waiting for the gateway.');
  }
  const ready = document.querySelector('#state .good') !== null;
  if (ready && !wasReady) {
    // No request is repeated unasked, since a party could then make the page send lookups.
    for (const failure of document.querySelectorAll('.failure')) {
      say(failure.parentElement?.id ?? '', 'quiet', 'That failed, but the gateway is ready again. Try once more.');
    }
  }
  wasReady = ready;
  byId('pending').classList.toggle('moved', Date.now() - rowsMovedAt < SETTLE_MILLIS);
  if (lookup) {
    say('holdings', 'quiet', ready ? 'Waiting for both parties…' : 'Waiting, but the gateway is not ready: see above.');
  }
  const answer = document.getElementById('answer');
  if (answer) {
    ageAnswer(answer, ready);
  }
}

/**
 * @param {HTMLElement} answer
 * @param {boolean} ready
 */
function ageAnswer(answer, ready) {
  const { block, age, freshFor } = answer.dataset;
  const elapsed = Date.now() - answeredAt;
  const newest = Number(document.getElementById('newest')?.getAttribute('value'));
  let mark = '';
  if (!ready) {
    mark = 'May be old: the gateway is not ready.';
    answer.dataset.isDoubted = 'true';
  } else if (newest > Number(block)) {
    mark = `Old: there is a block ${newest.toLocaleString('en-US')}.`;
  } else if (elapsed > Number(freshFor)) {
    mark = 'Old: it may have changed since.';
  } else if (answer.dataset.isDoubted) {
    mark = 'May be old: the gateway was not ready meanwhile.';
  }
  answer.className = mark ? 'old' : 'fresh';
  byId('age').textContent = age ? `, ${duration(Number(age) + elapsed)} old` : `, read ${duration(elapsed)} ago`;
  if (byId('old').textContent !== mark) {
    byId('old').textContent = mark;
  }
}

/** @type {(form: HTMLFormElement, millis: number, signal?: AbortSignal) => Promise<Document | string>} */
function post(form, millis, signal) {
  const fields = Array.from(form.querySelectorAll('input'), ({ name, value }) => [name, value]);
  return load({ method: 'POST', body: new URLSearchParams(fields), signal: signal ?? null }, millis);
}

/**
 * @param {string} id
 * @param {Document | string} page
 */
function showOutcome(id, page) {
  if (typeof page === 'string') {
    say(id, 'box bad failure', `That failed at ${new Date().toLocaleTimeString()}. ${page}`);
  } else {
    byId(id).replaceChildren(...(page.getElementById(id)?.childNodes ?? []));
  }
  tick();
}

/** An answer belongs to what the field has, so it goes when that changes. */
function dropLookup() {
  lookup?.abort();
  lookup = undefined;
  byId('holdings').replaceChildren();
}

/** @param {HTMLFormElement} form */
async function lookUp(form) {
  dropLookup();
  const { signal } = (lookup = new AbortController());
  tick();
  const page = await post(form, Number(form.dataset.timeout), signal);
  if (!signal.aborted) {
    lookup = undefined;
    answeredAt = Date.now();
    showOutcome('holdings', page);
  }
}

let isPressing = false;

/** @param {HTMLFormElement} form */
async function press(form) {
  const { target = '' } = form.dataset;
  // Another transaction may just have moved under the pointer.
  if (!isPressing && !(target === 'forgetting' && Date.now() - rowsMovedAt < SETTLE_MILLIS)) {
    isPressing = true;
    say(target, 'quiet', 'Waiting for the gateway…');
    showOutcome(target, await post(form, TIMEOUT_MILLIS));
    isPressing = false;
  }
}

/** @param {HTMLElement} button */
async function copyUrl(button) {
  const field = /** @type {HTMLInputElement} */ (byId('url'));
  try {
    await navigator.clipboard.writeText(field.value);
    button.textContent = 'Copied';
  } catch {
    // A page in plain HTTP gets the clipboard only on loopback.
    field.select();
    button.textContent = 'Selected';
  }
}

const copy = byId('copy');
copy.addEventListener('click', () => void copyUrl(copy));
copy.addEventListener('blur', () => (copy.textContent = 'Copy'));
byId('address').addEventListener('input', dropLookup);

document.addEventListener('submit', (event) => {
  event.preventDefault();
  if (event.target instanceof HTMLFormElement) {
    void (event.target.id === 'lookup' ? lookUp(event.target) : press(event.target));
  }
});

// Browsers slow down the timers of a hidden tab.
document.addEventListener('visibilitychange', tick);
setInterval(tick, TICK_MILLIS);
tick();

for (;;) {
  await new Promise((due) => setTimeout(due, REFRESH_MILLIS));
  const page = await load({}, TIMEOUT_MILLIS);
  if (typeof page === 'string') {
    showSilence('bad', page);
    tick();
  }
}

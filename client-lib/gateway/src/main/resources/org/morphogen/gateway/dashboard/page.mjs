// Keeps the dashboard current, and posts its forms in place. The gateway renders and escapes all that is shown.
const REFRESH_MILLIS = 2000;
const REFRESH_TIMEOUT_MILLIS = 10_000;

/**
 * Fetches the page anew. Returns the reason if that fails.
 *
 * @param {RequestInit} request
 * @returns {Promise<Document | string>}
 */
async function load(request) {
  try {
    const response = await fetch(location.href, request);
    const text = await response.text();
    return response.ok ? new DOMParser().parseFromString(text, 'text/html') : text;
  } catch {
    return 'The gateway is not responding. Check that it is still running.';
  }
}

/**
 * Replaces a part's content, unless it is the same, so that focus and selection stay.
 *
 * @param {Element | null} part
 * @param {Element | null} fresh
 */
function update(part, fresh) {
  if (part !== null && fresh !== null && part.innerHTML !== fresh.innerHTML) {
    part.replaceChildren(...Array.from(fresh.cloneNode(true).childNodes));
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
  update(document.getElementById(id), fresh);
}

/** @param {Document | string} page */
function show(page) {
  document.body.classList.toggle('stale', typeof page === 'string');
  if (typeof page === 'string') {
    document.title = 'No answer: Morphogen gateway';
    say('state', 'box bad', page);
  } else {
    document.title = page.title;
    document.querySelectorAll('[data-live]').forEach((part) => update(part, page.getElementById(part.id)));
  }
}

/** @param {HTMLFormElement} form */
async function submit(form) {
  const { target = '', waiting } = form.dataset;
  const fields = Array.from(form.querySelectorAll('input'), ({ name, value }) => [name, value]);
  if (waiting !== undefined) {
    say(target, 'quiet', waiting);
  }
  form.ariaBusy = 'true';
  const page = await load({ method: 'POST', body: new URLSearchParams(fields) });
  form.ariaBusy = null;
  if (typeof page === 'string') {
    say(target, 'box bad', page);
  } else {
    show(page);
    update(document.getElementById(target), page.getElementById(target));
  }
}

/** @param {HTMLElement} button */
async function copyUrl(button) {
  const field = /** @type {HTMLInputElement} */ (document.getElementById('url'));
  try {
    await navigator.clipboard.writeText(field.value);
    button.textContent = 'Copied';
  } catch {
    // A page in plain HTTP gets the clipboard only on loopback.
    field.select();
    button.textContent = 'Selected';
  }
}

const copy = /** @type {HTMLElement} */ (document.getElementById('copy'));
copy.addEventListener('click', () => void copyUrl(copy));
copy.addEventListener('blur', () => (copy.textContent = 'Copy'));

document.addEventListener('submit', (event) => {
  event.preventDefault();
  if (event.target instanceof HTMLFormElement && event.target.ariaBusy !== 'true') {
    void submit(event.target);
  }
});

for (;;) {
  await new Promise((due) => setTimeout(due, REFRESH_MILLIS));
  show(await load({ signal: AbortSignal.timeout(REFRESH_TIMEOUT_MILLIS) }));
}

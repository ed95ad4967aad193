// Keeps the page's main part up to date, and says so when its server has stopped answering. What has not changed is left alone,
// so that selections and the place in the page stay.
const subject = document.title.replace(/^.*?: /, '');
const pauseMs = Number(document.body.dataset['pauseMs']);

/**
 * @param {Element} part
 * @param {Element} next
 */
function swap(part, next) {
  const focused = document.activeElement === part;
  const left = part.scrollLeft;
  part.replaceWith(next);
  next.scrollLeft = left;
  if (focused && next instanceof HTMLElement) {
    next.focus({ preventScroll: true });
  }
}

/** Returns false if the server has answered with an error instead of the page. */
async function refresh() {
  const answer = await fetch(location.href, { signal: AbortSignal.timeout(10_000) });
  const fresh = new DOMParser().parseFromString(await answer.text(), 'text/html');
  const [now, next] = [document.querySelector('main'), fresh.querySelector('main')];
  if (now === null || next === null) {
    return false;
  }
  if (now.children.length === next.children.length) {
    for (const [i, part] of Array.from(next.children).entries()) {
      const shown = now.children[i];
      if (shown !== undefined && !shown.isEqualNode(part)) {
        swap(shown, part);
      }
    }
  } else {
    now.replaceWith(next);
  }
  document.title = fresh.title;
  return true;
}

async function update() {
  const isFresh = await refresh().catch(() => false);
  document.querySelector('#old')?.toggleAttribute('hidden', isFresh);
  if (!isFresh) {
    document.title = `NOT RESPONDING: ${subject}`;
  }
  // A tab in the background still shows its title.
  setTimeout(() => void update(), document.hidden ? 10_000 : pauseMs);
}

setTimeout(() => void update(), pauseMs);

/** A party chooses the words of its refusals. */
const MAX_WARNINGS = 64;
const warned = new Set<string>();

/** Tells the developer of a page or program something once, if there is anything. */
export function warnOnce(text: string | undefined): void {
  if (text && !warned.has(text) && warned.size < MAX_WARNINGS) {
    warned.add(text);
    console.warn(`@morphogen/client: ${text}`);
  }
}

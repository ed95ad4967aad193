const warned = new Set<string>();

/** Tells the developer of a page or program something once. */
export function warnOnce(text: string): void {
  if (!warned.has(text)) {
    warned.add(text);
    console.warn(`@morphogen/client: ${text}`);
  }
}

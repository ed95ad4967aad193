// The check `names`: words that paraphrase a standard term. It searches the text, comments and strings too, since no one
// tool parses all our languages.

/** Public names, which keep their spelling. Each is allowed as a whole identifier only. */
const PUBLIC_NAMES = new Set([
  // A flag of `bench wallet`.
  '--patience',
  // As java.util.UUID names it.
  'mostSigBits',
]);

/** Between two words: nothing as in camelCase, spaces, `_`, `-`, or a line break and the next line's comment mark. */
const GAP = String.raw`(?:[ \t_-]*|[ \t]*\r?\n[ \t]*(?:\*|//+|#+|>)?[ \t]*)`;
/** Where a word begins or ends, inside an identifier too. */
const BOUNDARY = '(?:(?<![A-Za-z])|(?![A-Za-z])|(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z]))';

/**
 * Matches the words in any case, and their plural. The flag `i` would blind BOUNDARY.
 *
 * @param {string} words
 */
function phrase(words) {
  const anyCase = `${words}s?`.replace(/[a-z]/g, (letter) => `[${letter}${letter.toUpperCase()}]`);
  return new RegExp(BOUNDARY + anyCase.replaceAll(' ', GAP) + BOUNDARY, 'g');
}

/** @type {[RegExp, string][]} */
const RULES = [
  [phrase('so many'), 'name the quantity: "the number of", "at most N", or the parameter'],
  [phrase('at hand'), 'write "cached" or "available"'],
  [phrase('world trie'), 'write "state trie"'],
  [phrase('patience'), 'write "timeout" or "deadline"'],
  [/\bmost(?:[A-Z]|_[a-z])\w*/g, 'begin the name of an upper limit with max'],
  [/\bMOST(?:_\w+)?\b/g, 'begin the name of an upper limit with MAX_'],
];

/**
 * Returns a line of the report for each refused word in a file.
 *
 * @param {string} file
 * @param {string} text
 */
export function refusedNames(file, text) {
  return RULES.flatMap(([pattern, remedy]) =>
    [...text.matchAll(pattern)].flatMap(({ 0: found, index }) => {
      const lines = text.slice(0, index).split('\n');
      const identifier = `${/(?:--)?\w*$/.exec(lines.at(-1) ?? '')?.[0]}${/^\w*/.exec(text.slice(index))?.[0]}`;
      const words = found.replace(/\s\W*/g, ' ');
      return PUBLIC_NAMES.has(identifier) ? [] : [`${file}:${lines.length}: ${words}: ${remedy}\n`];
    }),
  );
}

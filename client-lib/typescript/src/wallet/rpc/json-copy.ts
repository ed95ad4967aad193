/**
 * Returns a copy that shares no array or plain object with the value. Unlike structuredClone, it does not copy strings,
 * which are most of a large answer.
 */
export function copyOf<T>(value: T): T {
  if (typeof value !== 'object' || value === null) {
    return value;
  }
  if (Array.isArray(value)) {
    return value.map(copyOf) as T;
  }
  if (Object.prototype.toString.call(value) !== '[object Object]') {
    return value;
  }
  const copy = { ...value };
  for (const name in copy) {
    if (typeof copy[name] === 'object') {
      copy[name] = copyOf(copy[name]);
    }
  }
  return copy;
}

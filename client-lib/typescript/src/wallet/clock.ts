/** A source of time in milliseconds. Tests inject a fake one. */
export interface Clock {
  /** Monotonic time from an arbitrary origin, so that a change of the system clock does not shift scheduled waves. */
  now(): number;
  /** Unix time, for the age of blocks and for persisted timestamps. */
  wallTime(): number;
  /** Runs a task later, and returns a function that cancels the task. */
  after(millis: number, task: () => void): () => void;
}

export const SYSTEM_CLOCK: Clock = {
  now: () => performance.now(),
  wallTime: () => Date.now(),
  after(millis, task) {
    const timer = setTimeout(task, millis);
    return () => clearTimeout(timer);
  },
};

/** Resolves after a delay in real time. */
export function sleep(millis: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, millis));
}

/** Settles like `promise`, but rejects with `timeoutError()` after a timeout. */
export function within<T>(millis: number, promise: Promise<T>, timeoutError: () => Error): Promise<T> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const timeout = new Promise<never>((_, reject) => (timer = setTimeout(() => reject(timeoutError()), millis)));
  return Promise.race([promise, timeout]).finally(() => clearTimeout(timer));
}

/** The time, in milliseconds. Tests put in one that they advance themselves. */
export interface Clock {
  /** Monotonic, since any origin: a change of the system's time must not move a wave. */
  now(): number;
  /** Since 1970, for the age of blocks and for what is stored. */
  wallTime(): number;
  /** Runs a task later, and returns a function that cancels it. */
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

/** Resolves after a time of the system's clock. */
export function sleep(millis: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, millis));
}

/** Resolves as a promise does, but fails with an error if that takes too long. */
export function within<T>(millis: number, promise: Promise<T>, late: () => Error): Promise<T> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const timeout = new Promise<never>((_, reject) => (timer = setTimeout(() => reject(late()), millis)));
  return Promise.race([promise, timeout]).finally(() => clearTimeout(timer));
}

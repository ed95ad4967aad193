// Puts an endpoint's cover traffic on a clock that the case sets. All else in the endpoint keeps the system's clock.
// Both functions return `setTime(millis)`, and `followed()`: the number of the newest block whose list was fetched, or -1.

/** With this start, the first tick is due at 0 in the gateway and just before in the provider. */
const START_MILLIS = -250;

/** Returns the environment that loads SteppedCoverAgent into a gateway. */
export const agentEnvironment = (stack) => ({
  MORPHOGEN_JAVA_OPTS: `${process.env.MORPHOGEN_JAVA_OPTS ?? ''} -javaagent:${stack.coverAgent}=${START_MILLIS}`,
});

export function stepGateway(child, printed) {
  // A gateway that has ended fails its case by sending no wave.
  child.stdin.on('error', () => {});
  return {
    setTime: (millis) => child.stdin.write(`${millis}\n`),
    followed: () => Number([...printed().matchAll(/followed block (\d+)\n/g)].at(-1)?.[1] ?? -1),
  };
}

/** Call it before the provider has got its first header. */
export function stepProvider(ethereum) {
  const { stream } = ethereum.node.state;
  if (!stream.clock || stream.current) {
    throw new Error('CoverStream has begun already, or lacks the field clock');
  }
  const timers = new Set();
  let now = START_MILLIS;
  stream.clock = {
    ...stream.clock,
    now: () => now,
    after(millis, task) {
      const timer = { due: now + millis, task };
      timers.add(timer);
      return () => timers.delete(timer);
    },
  };
  return {
    setTime(millis) {
      now = millis;
      // This also visits the timers that the tasks add.
      for (const timer of timers) {
        if (timer.due > now) continue;
        timers.delete(timer);
        timer.task();
      }
    },
    followed: () => stream.current?.followed.latest.number ?? -1,
  };
}

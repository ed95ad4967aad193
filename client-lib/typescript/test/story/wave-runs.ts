/**
 * Abbreviates waves such as "4,0,2 at 1" as the shared vectors do: "3 x 8,8,0 at 1" for equal ones, and
 * "8 x 4,0,2/0,8,0 at 1" for alternating ones that begin with a wave without slots.
 */
export function waveRuns(waves: readonly string[]): string[] {
  const runs: string[] = [];
  for (let begin = 0, end = 0; begin < waves.length; begin = end) {
    const [first, second = ''] = waves.slice(begin);
    const pair = /^(\d+,0,\d+)(.*)\/(0,\d+,0\2)$/.exec(`${first}/${second}`);
    while (waves[end] === (pair && (end - begin) % 2 === 1 ? second : first)) end++;
    runs.push(`${end - begin} x ${pair ? `${pair[1]}/${second}` : first}`);
  }
  return runs;
}

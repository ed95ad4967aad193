// Holds the schedule to the traces that the gateway's is held to.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Block } from '../src/index.js';
import type { Burst, Outcome } from '../src/wallet/schedule/burst.js';
import { Schedule } from '../src/wallet/schedule/schedule.js';
import { ScheduledCall } from '../src/wallet/schedule/scheduled-call.js';
import type { Shape } from '../src/wallet/schedule/shape.js';
import { TRACKS } from '../src/wallet/schedule/track.js';
import { waveRuns } from './story/wave-runs.js';
import { vectors } from './vectors.js';

const block = (number: number): Block => ({ number, hash: '0x', stateRoot: '0x' });

function burstsOf({ calls, faults, waveMillis = 100, branchKeysMillis }: any, firstWaves: number): string[] {
  const schedule = new Schedule(20, {});
  const callers: any[] = calls.flatMap((plan: any) =>
    Array.from({ length: plan.count ?? 1 }, () => ({ ...plan, served: 0 })),
  );
  callers[0].waves = firstWaves;
  const parts: { burst: Burst; shape: Shape; times: number[]; waves: string[] }[] = [];

  const act = (caller: any, now: number) => {
    if (now === (caller.after === undefined ? (caller.at ?? 0) : callers[caller.after].endedAt + 5)) {
      caller.call = new ScheduledCall(
        block(caller.block ?? 1),
        !caller.block,
        caller.new ? (caller.listed && !caller.mixed ? 'without code' : 'with code') : 'none',
        { selector: caller.selector ?? '', targets: caller.targets ?? 1, listed: caller.listed ?? 0, warmedUp: 0 },
        now,
      );
      caller.call.isFirstRun = Boolean(caller.unremembered);
      caller.runsUntil = now + (caller.firstRun ?? 0);
      schedule.update(caller.call);
    }
    if (now === caller.leaves) {
      schedule.close(caller.call);
    }
    if (!caller.call?.isOpen || caller.call.isWaiting || now < caller.runsUntil) {
      return;
    }
    if (caller.served >= caller.waves) {
      schedule.close(caller.call);
      caller.endedAt = now;
    } else {
      caller.call.beginRound(caller.lacks?.[caller.served] ?? 1);
      caller.call.setWaiting(true, caller.served + 1 === caller.codeIn, caller.listedNeeds?.[caller.served] ?? 0, now);
      caller.call.lack = caller.lack?.[caller.served] ?? 0;
      schedule.update(caller.call);
    }
  };
  const recordOutcome = (burst: Burst, outcome: Outcome | 'gone', now: number) => {
    if (outcome === 'gone') {
      burst.moveTo(block(2), now);
    } else {
      burst.recordOutcome(outcome, now);
    }
    for (const caller of callers.filter(({ call }) => burst.calls.has(call) && call.isWaiting)) {
      const fails = burst.hasWrongSeal || burst.hasExhaustedRetries;
      caller.served = fails ? caller.waves : outcome === 'gone' ? 0 : caller.served + Number(outcome !== 'refused');
      caller.call.block = burst.block;
      caller.call.setWaiting(false, false, 0, now);
      caller.runsUntil = now + (caller.runs ?? 0);
    }
  };

  const flying = new Set<{ burst: Burst; at: number }>();
  let sent = 0;
  for (let now = 0; now < 12_000; now++) {
    for (const wave of flying) {
      if (now === wave.at + branchKeysMillis) {
        wave.burst.recordBranchKeysSent(now);
      } else if (now === wave.at + waveMillis) {
        recordOutcome(wave.burst, faults[sent++] ?? 'answered', now);
        flying.delete(wave);
      }
    }
    callers.forEach((caller) => act(caller, now));
    for (const track of TRACKS) {
      let burst = schedule.poll(track, now);
      if (typeof burst !== 'number' && burst.needsStorageRoots) {
        burst.recordStorageRoots(false, now);
        burst = schedule.poll(track, now);
      }
      if (typeof burst !== 'number') {
        const isOfPart = (part: (typeof parts)[0]) => part.burst === burst && part.shape === burst.shape;
        if (!parts.some(isOfPart)) parts.push({ burst, shape: burst.shape, times: [], waves: [] });
        parts.find(isOfPart)!.times.push(now);
        parts.find(isOfPart)!.waves.push(Object.values(burst.capacity).join());
        flying.add({ burst, at: now });
      }
    }
  }
  return parts.map(
    ({ burst, waves, times }) =>
      `${waveRuns(waves).join(' + ')} at block ${burst.block.number}, ${times[0]} to ${times.at(-1)}`,
  );
}

for (const trace of vectors('burst-traces.json').traces) {
  test(trace.name, () => {
    for (const waves of [trace.calls[0].waves].flat()) {
      assert.deepEqual(burstsOf(trace, waves), trace.bursts, `if the first call needs ${waves} waves`);
    }
  });
}

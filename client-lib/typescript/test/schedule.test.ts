// Holds the schedule to the traces that the gateway's is held to.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Block } from '../src/index.js';
import type { Burst, Outcome } from '../src/wallet/state/burst.js';
import { Schedule } from '../src/wallet/state/schedule.js';
import { ScheduledCall } from '../src/wallet/state/scheduled-call.js';
import { type TrackKind, TRACKS } from '../src/wallet/state/track.js';
import { vectors } from './vectors.js';

const WAVE_MILLIS = 100;
const block = (number: number): Block => ({ number, hash: '0x', stateRoot: '0x' });

function burstsOf({ calls, faults }: any, firstWaves: number): string[] {
  const schedule = new Schedule(20, {});
  const callers: any[] = calls.flatMap((plan: any) =>
    Array.from({ length: plan.count ?? 1 }, () => ({ ...plan, served: 0 })),
  );
  callers[0].waves = firstWaves;
  const departures = new Map<Burst, number[]>();

  const act = (caller: any, now: number) => {
    if (now === (caller.after === undefined ? (caller.at ?? 0) : callers[caller.after].endedAt + 5)) {
      caller.call = new ScheduledCall(
        block(caller.block ?? 1),
        !caller.block,
        caller.new ? (caller.listed ? 'without code' : 'with code') : 'none',
        { dataBytes: caller.bytes ?? 0, targets: caller.targets ?? 1, listed: caller.listed ?? 0 },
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
      caller.call.beginRound(1);
      caller.call.setWaiting(true, caller.served + 1 === caller.codeIn, caller.listedNeeds?.[caller.served] ?? 0, now);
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

  const flying = new Map<TrackKind, Burst>();
  let sent = 0;
  for (let now = 0; now < 12_000; now++) {
    for (const [track, burst] of flying) {
      if (now === departures.get(burst)!.at(-1)! + WAVE_MILLIS) {
        recordOutcome(burst, faults[sent++] ?? 'answered', now);
        flying.delete(track);
      }
    }
    callers.forEach((caller) => act(caller, now));
    for (const track of TRACKS.filter((one) => !flying.has(one))) {
      const next = schedule.poll(track, now);
      if (typeof next !== 'number') {
        departures.set(next, [...(departures.get(next) ?? []), now]);
        flying.set(track, next);
      }
    }
  }
  return [...departures].map(
    ([
      {
        shape: { capacity: shape },
        block: at,
      },
      times,
    ]) =>
      `${times.length} x ${shape.accounts},${shape.slots},${shape.codes} at block ${at.number}, ${times[0]} to ${times.at(-1)}`,
  );
}

for (const trace of vectors('burst-traces.json').traces) {
  test(trace.name, () => {
    for (const waves of [trace.calls[0].waves].flat()) {
      assert.deepEqual(burstsOf(trace, waves), trace.bursts, `if the first call needs ${waves} waves`);
    }
  });
}

import { type PauseStory, tellPauseStory } from './pause-story';
import { rotationFailure, tellRotationStory } from './rotation-story';
import { tellScaleStory } from './scale-story';
import { splitFailure, tellSplitStory } from './split-story';
import { CALM_MS, failureText, tellStory } from './story';
import { type ScheduleLimits, SMALL } from './support/schedule';
import { tellZoneStory } from './zone-story';

/** One seed of one scenario kind, as sent to a worker process. */
export type Task = { readonly seed: number } & (
  | { readonly kind: 'storm'; readonly members: number | null; readonly stormMsMax: number }
  | { readonly kind: 'zones' }
  | {
      readonly kind: 'keys';
      readonly members: number;
      readonly lossRate: number;
      readonly uplinkLossRate: number;
    }
  | { readonly kind: 'split'; readonly members: number; readonly apartMsMax: number }
  | {
      readonly kind: 'scale';
      readonly members: number;
      readonly crashes: number;
      readonly joining: number;
      readonly lossRate: number;
    }
  | {
      /** `slow`: timers run while messages wait. */
      readonly kind: 'pause' | 'slow';
      readonly members: number;
      readonly pausing: number;
      readonly pauseMsMax: number;
    }
);

export interface Outcome {
  readonly seed: number;
  /** Why this seed failed; absent on success. */
  readonly failure?: string;
  /** By name; null for events that did not occur. */
  readonly figures: Readonly<Record<string, readonly (number | null)[]>>;
  readonly simulatedMs: number;
}

export function perform(task: Task): Outcome {
  switch (task.kind) {
    case 'storm':
      return performStorm(task);
    case 'zones':
      return performZones(task);
    case 'keys':
      return performKeys(task);
    case 'split':
      return performSplit(task);
    case 'scale':
      return performScale(task);
    case 'pause':
    case 'slow':
      return performPause(task);
  }
}

function performStorm({ seed, members, stormMsMax }: Task & { kind: 'storm' }): Outcome {
  const story = tellStory(seed, members === null ? SMALL : limitsOf(members, stormMsMax));
  const { breaches, simulatedMs } = story;
  return {
    seed,
    figures: {},
    simulatedMs,
    ...(breaches.length === 0 ? {} : { failure: failureText(story) }),
  };
}

function performZones({ seed }: Task): Outcome {
  const story = tellZoneStory(seed);
  const { breaches, simulatedMs, toldMs } = story;
  const told = toldMs === undefined ? [] : [toldMs / 1_000];
  return {
    seed,
    figures: { 'a death is known above its zone, s later': told },
    simulatedMs,
    ...(breaches.length === 0 ? {} : { failure: failureText(story) }),
  };
}

/** Long enough for at least a hundred key rotations. */
const KEYS_MS = 3_000_000;

function performKeys({ seed, ...task }: Task & { kind: 'keys' }): Outcome {
  const told = (isRotating: boolean) =>
    tellRotationStory(seed, { ...task, isRotating, durationMs: KEYS_MS });
  const [story, still] = [told(true), told(false)];
  const [breach] = story.breaches;
  return {
    seed,
    figures: {
      'keys that were retired': [story.changes],
      'from one change to the next, s': [KEYS_MS / 1_000 / story.changes],
      'back after missed changes, s': story.backMs.map((ms) => ms / 1_000),
      'false suspicions': [story.falseSuspicions],
      'false suspicions without changes of keys': [still.falseSuspicions],
    },
    simulatedMs: 2 * task.members * KEYS_MS,
    ...(breach === undefined ? {} : { failure: rotationFailure(story) }),
  };
}

function performSplit({ seed, ...options }: Task & { kind: 'split' }): Outcome {
  const story = tellSplitStory(seed, options);
  const { apartMs, breaches, kind, oneMs, simulatedMs } = story;
  return {
    seed,
    figures: {
      [`apart, s (${kind})`]: [apartMs / 1_000],
      [`one again after, s (${kind})`]: [oneMs === undefined ? null : oneMs / 1_000],
    },
    simulatedMs,
    ...(breaches.length === 0 ? {} : { failure: splitFailure(story) }),
  };
}

const STORY_MS_MIN = 120_000;
/** Each member gets between 0.25 and 1 faults in this period. */
const FAULT_MS = 150_000;

/** Faults scale with the member count; a shorter fault period keeps the same rate. */
function limitsOf(members: number, longestMs: number): ScheduleLimits {
  const stormMsMin = Math.max(longestMs / 4, STORY_MS_MIN - CALM_MS);
  const stormMsMax = Math.max(longestMs, stormMsMin);
  const faults = (members * (stormMsMin + stormMsMax)) / 2 / FAULT_MS;
  return {
    membersMin: members,
    membersMax: members,
    faultsMin: Math.ceil(faults / 4),
    faultsMax: Math.ceil(faults),
    stormMsMin,
    stormMsMax,
  };
}

function performScale(task: Task & { kind: 'scale' }): Outcome {
  const story = tellScaleStory(task.seed, task);
  const seconds = (times: readonly (number | undefined)[]) =>
    times.map((timeMs) => (timeMs === undefined ? null : timeMs / 1_000));
  return {
    seed: task.seed,
    figures: {
      'a join is known by 99 %, s': seconds([story.joinMs]),
      'a crash is known by one, s': seconds(story.firstMs),
      'a crash is known by all, s': seconds(story.crashMs),
      'an event is heard by all, s': seconds([story.eventMs]),
      ...(task.joining > 0 && { 'all know all who joined at once, s': seconds([story.stormMs]) }),
      'false suspicions': [story.falseSuspicions],
      'false deaths': [story.falseDeaths],
      'packets a member and second, at rest': [story.restPacketsPerSecond],
      'bytes a member and second, at rest': [story.restBytesPerSecond],
      'of streams, at rest': [story.restStreamedBytesPerSecond],
      'packets a member and second, with crashes': [story.busyPacketsPerSecond],
      'bytes a member and second, with crashes': [story.busyBytesPerSecond],
      'largest packet, bytes': [story.largestPacketBytes],
    },
    simulatedMs: task.members * 60_000,
  };
}

const PAUSES_MS = 300_000;

function performPause(task: Task & { kind: 'pause' | 'slow' }): Outcome {
  const told = (protocol: 'ours' | 'plain SWIM') =>
    tellPauseStory(task.seed, { ...task, protocol, durationMs: PAUSES_MS });
  const figuresOf = (story: PauseStory, whose: string) => ({
    [`false suspicions${whose}`]: [story.falseSuspicions],
    [`false deaths${whose}`]: [story.falseDeaths],
    [`false deaths in the eyes of the well${whose}`]: [story.falseDeathsByWell],
  });
  return {
    seed: task.seed,
    figures: {
      ...figuresOf(told('ours'), ''),
      ...figuresOf(told('plain SWIM'), ' of plain SWIM'),
    },
    simulatedMs: 2 * task.members * PAUSES_MS,
  };
}

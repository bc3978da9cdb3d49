import { LAN } from '@/agent/cluster/gossip/config';
import type { Agenda } from './support/agenda';
import { chance, wholeBetween } from './support/chance';
import { SimCluster } from './support/sim-cluster';
import { type OnVerdict, SwimCluster } from './support/swim-cluster';
import type { Trace } from './support/trace';

const FIRST_PAUSE_MS = 15_000;
/**
 * As in the "interval" experiment of the Lifeguard paper (arXiv 1707.00788). Successive seeds cover
 * every combination.
 */
const PAUSES_MS = [128, 512, 2_048, 8_192, 16_384, 32_768];
const BREAKS_MS = [1, 4, 16, 64, 256, 1_024, 4_096, 16_384];

export interface PauseOptions {
  readonly members: number;
  /** Maximum number of random members (at least one) that repeatedly pause and resume together. */
  readonly pausing: number;
  readonly pauseMsMax: number;
  readonly durationMs: number;
  /** `slow`: timers run and messages wait, as in the paper. `pause`: the process is stopped. */
  readonly kind: 'slow' | 'pause';
  readonly protocol: 'ours' | 'plain SWIM';
}

/** Verdicts about members that never paused, counted per observer and subject. */
export interface PauseStory {
  readonly falseSuspicions: number;
  readonly falseDeaths: number;
  /** False deaths declared by members that never paused either. */
  readonly falseDeathsByWell: number;
  readonly hash: string;
}

interface Ward {
  readonly agenda: Agenda;
  readonly trace: Trace;
  readonly members: readonly Patient[];
}

interface Patient {
  readonly id: string;
  stand(isAsleep: boolean): void;
  holdMail(): void;
  goOn(): void;
}

/** Measures the effect on healthy members when CPU-starved ones consider them unresponsive. */
export function tellPauseStory(seed: number, options: PauseOptions): PauseStory {
  const ill = new Set<string>();
  const count = { falseSuspicions: 0, falseDeaths: 0, falseDeathsByWell: 0 };
  const ward = wardOf(seed, options, (by, change, id) => {
    if (ill.has(id) || ill.size === 0) return;
    if (change === 'suspected') count.falseSuspicions += 1;
    else count.falseDeaths += 1;
    if (change === 'died' && !ill.has(by)) count.falseDeathsByWell += 1;
  });
  const random = chance(seed, 'pauses');
  const lengthsMs = [
    ...new Set(PAUSES_MS.map((lengthMs) => Math.min(lengthMs, options.pauseMsMax))),
  ];
  const pauseMs = lengthsMs[seed % lengthsMs.length] ?? 0;
  const breakMs = BREAKS_MS[Math.floor(seed / lengthsMs.length) % BREAKS_MS.length] ?? 0;
  const pausing = wholeBetween(random, 1, options.pausing);
  while (ill.size < pausing) {
    ill.add(ward.members[wholeBetween(random, 0, options.members - 1)]?.id ?? '');
  }
  const patients = ward.members.filter(({ id }) => ill.has(id));
  const { agenda } = ward;
  agenda.runUntil(agenda.nowMs + FIRST_PAUSE_MS);
  for (const endMs = agenda.nowMs + options.durationMs; agenda.nowMs < endMs;) {
    for (const patient of patients) {
      if (options.kind === 'slow') patient.holdMail();
      else patient.stand(false);
    }
    agenda.runUntil(agenda.nowMs + pauseMs);
    for (const patient of patients) patient.goOn();
    agenda.runUntil(agenda.nowMs + breakMs);
  }
  return { ...count, hash: ward.trace.hash };
}

function wardOf(seed: number, { members, protocol }: PauseOptions, onVerdict: OnVerdict): Ward {
  if (protocol === 'plain SWIM') return new SwimCluster(seed, members, onVerdict);
  const witness = {
    changed: ({ id: by }: Patient, { change, id }: { change: string; id: string }) => {
      if (change === 'suspected' || change === 'died') onVerdict(by, change, id);
    },
    heard: () => undefined,
  };
  return new SimCluster({ seed, members, config: LAN, witness, isAcquainted: true });
}

import { atMost, type Finding, none } from '../lab/goal';
import type { Task } from './task';

/** Measurements from all seeds, by name; null for events that did not occur. */
export type Figures = ReadonlyMap<string, readonly (number | null)[]>;

/** Packet loss above which crash detection may take longer. */
const LOSS_RATE = 0.05;
/** Compared with plain SWIM. */
const FEWER_DEATHS = 50;
/** Within these pause limits, no false deaths are allowed. */
const MILD = { pausing: 8, pauseMsMax: 5_000 };

/** Criteria across all seeds of a run. For other kinds, each seed is evaluated alone. */
export function findingsOf(task: Task, figures: Figures): readonly Finding[] {
  if (task.kind === 'scale') return scaleFindings(task.lossRate, figures);
  if (task.kind !== 'pause' && task.kind !== 'slow') return [];
  const isMild = task.pausing <= MILD.pausing && task.pauseMsMax <= MILD.pauseMsMax;
  return isMild ? [none('false deaths', sumOf(figures, 'false deaths'))] : pauseFindings(figures);
}

function scaleFindings(lossRate: number, figures: Figures): Finding[] {
  const worst = (name: string) =>
    (figures.get(name) ?? [null]).reduce<number>(
      (most, figure) => Math.max(most, figure ?? Number.POSITIVE_INFINITY),
      0,
    );
  const crashMax = lossRate <= LOSS_RATE ? 20 : 30;
  const bytes = worst('bytes a member and second, with crashes') / 1_000;
  const packets = worst('packets a member and second, with crashes');
  return [
    atMost('a newcomer is known by 99 %', worst('a join is known by 99 %, s'), 3, 's'),
    atMost('a crash is known by all', worst('a crash is known by all, s'), crashMax, 's'),
    atMost('a member sends', bytes, 15, 'kB/s'),
    atMost('a member sends', packets, 30, 'packets/s'),
    atMost('a packet', worst('largest packet, bytes'), 1_400, 'bytes'),
  ];
}

function sumOf(figures: Figures, name: string): number {
  return (figures.get(name) ?? []).reduce<number>((total, figure) => total + (figure ?? 0), 0);
}

function pauseFindings(figures: Figures): Finding[] {
  const ours = sumOf(figures, 'false deaths');
  const plain = sumOf(figures, 'false deaths of plain SWIM');
  const figure = ours === 0 ? `none instead of ${plain}` : `${(plain / ours).toFixed(0)} times`;
  return [
    {
      what: 'fewer false deaths than with plain SWIM',
      figure,
      threshold: `≥ ${FEWER_DEATHS} times`,
      met: plain >= FEWER_DEATHS * Math.max(1, ours),
    },
  ];
}

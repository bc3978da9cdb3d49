'use client';
import { useMemo, useRef } from 'react';
import { ChartFigure } from '@/app/_components/chart/chart-figure';
import type { ChartDisplay } from '@/app/_components/chart/chart-series';
import type { TimeRange } from '@/app/_components/chart/time-range';
import { useChanges } from '@/app/_components/chart/use-changes';
import { useWasVisible } from '@/app/_components/chart/use-was-visible';
import type { TargetPanel as Panel } from '@/common/metrics/dashboard-view';
import { isPromql } from '@/common/metrics/target-language';
import { exploreDisplays, warningsOf } from '../explore/_components/explore-display';
import { useExplored } from '../explore/_components/use-explored';

interface TargetPanelProps {
  readonly panel: Panel;
  readonly time: TimeRange;
  readonly onTime: (time: TimeRange) => void;
}

const NONE: readonly string[] = [];
const INTERVAL_MS = 10_000;

/** A panel of series from multiple nodes. */
export function TargetPanel({ panel, time, onTime }: TargetPanelProps) {
  const frame = useRef<HTMLElement>(null);
  const isWanted = useWasVisible(frame);
  const { title, targets, group, unit } = panel;
  const choice = { group, nodeId: '' };
  const { explored, error, retry } = useExplored({ ...choice, targets, time, isWanted });
  const changes = useChanges(explored?.nodeIds ?? NONE, time, explored !== undefined);
  const spec = useMemo((): ChartDisplay => {
    const looks = explored === undefined ? [] : exploreDisplays(explored, targets, undefined);
    return {
      title,
      warnings: warningsOf(explored),
      hidesCreateAlert: targets.some(isPromql),
      unit: unit ?? looks[0]?.unit ?? 'count',
      // A panel has one axis, so mixed units need an explicit one.
      prepare: (range) => looks.flatMap((look) => look.prepare(range)),
    };
  }, [explored, targets, title, unit]);
  const problem = explored?.targets.find((target) => target.problem !== null)?.problem;
  return (
    <ChartFigure
      frame={frame}
      spec={spec}
      changes={changes}
      time={time}
      onTime={onTime}
      retry={retry}
      range={problem == null ? explored : undefined}
      error={problem == null ? error : new Error(problem)}
      intervalMs={explored?.intervalMs ?? INTERVAL_MS}
    />
  );
}

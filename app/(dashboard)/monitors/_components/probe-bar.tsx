'use client';

import { type KeyboardEvent, type PointerEvent, type ReactElement, useState } from 'react';
import { STATE_BARS } from '@/app/_components/ui/heartbeat-bar';
import { Tip } from '@/app/_components/ui/tip';
import { cx } from '@/app/_lib/cx';
import { formatExact, formatMs } from '@/common/base/format';
import {
  type MonitorRow,
  RECENT_PROBES_MAX,
  type RecentProbe,
} from '@/common/monitoring/monitor-view';
import { StateLabel, stateWord } from './monitor-status';

const STEPS: Partial<Record<string, number>> = { ArrowLeft: -1, ArrowRight: 1 };

/** A monitor's latest probes, newest on the right. Pointing or the arrow keys select one. */
export function ProbeBar({
  monitor,
  className,
}: {
  monitor: MonitorRow;
  className: string;
}): ReactElement {
  const { title, definition, status, recentProbes: probes } = monitor;
  const [selection, setSelection] = useState<{ anchor: HTMLElement; index: number }>();
  const [unused, last] = [RECENT_PROBES_MAX - probes.length, probes.length - 1];
  const probe = probes[selection?.index ?? last];
  const isHeartbeat = definition?.type === 'heartbeat';
  const select = (anchor: HTMLElement, index: number): void =>
    setSelection({ anchor, index: Math.max(0, Math.min(last, index)) });

  function point({ currentTarget, clientX }: PointerEvent<HTMLElement>): void {
    const { left, width } = currentTarget.getBoundingClientRect();
    select(currentTarget, Math.floor(((clientX - left) / width) * RECENT_PROBES_MAX) - unused);
  }

  function press({ currentTarget, key }: KeyboardEvent<HTMLElement>): void {
    const step = STEPS[key];
    if (step !== undefined) select(currentTarget, (selection?.index ?? last) + step);
    if (key === 'Escape') setSelection(undefined);
  }

  return (
    <div
      role="slider"
      tabIndex={0}
      aria-label={`Recent ${isHeartbeat ? 'heartbeats' : 'probes'} of ${title}`}
      aria-valuemin={0}
      aria-valuemax={probes.length}
      aria-valuenow={(selection?.index ?? last) + 1}
      aria-valuetext={probeText(probe)}
      onPointerDown={point}
      onPointerMove={point}
      onPointerLeave={({ pointerType }) => pointerType !== 'touch' && setSelection(undefined)}
      onPointerCancel={() => setSelection(undefined)}
      onBlur={() => setSelection(undefined)}
      onKeyDown={press}
      className={cx('w-full rounded-sm', className)}
    >
      <svg
        aria-hidden
        viewBox={`0 0 ${RECENT_PROBES_MAX * 4} 20`}
        preserveAspectRatio="none"
        // Old results must not look current.
        className={cx(
          'size-full',
          (definition?.paused || status?.state === 'stale') && 'opacity-50 grayscale',
        )}
      >
        {selection !== undefined && (
          <rect
            x={(unused + selection.index) * 4 - 0.5}
            width={4}
            height={20}
            className="fill-line-strong"
          />
        )}
        <path d={`M0 19h${unused * 4}v1H0z`} className="fill-line" />
        {Object.entries(STATE_BARS).map(([state, { height, className: fill }]) => {
          const marks = probes.flatMap((one, index) =>
            one.state === state ? `M${(unused + index) * 4} ${20 - height}h3v${height}h-3z` : [],
          );
          return marks.length > 0 && <path key={state} d={marks.join('')} className={fill} />;
        })}
      </svg>
      {selection !== undefined && (
        <Tip anchor={selection.anchor}>
          <ProbeDetails probe={probe} isHeartbeat={isHeartbeat} />
        </Tip>
      )}
    </div>
  );
}

function ProbeDetails({
  probe,
  isHeartbeat,
}: {
  probe: RecentProbe | undefined;
  isHeartbeat: boolean;
}): ReactElement {
  if (probe === undefined) return <p>No results yet</p>;
  const { atMs, state, latencyMs } = probe;
  return (
    <>
      <p className="flex justify-between gap-3">
        <StateLabel state={state} />
        {latencyMs !== null && `${isHeartbeat ? 'ran for ' : ''}${formatMs(latencyMs)}`}
      </p>
      <p className="text-small text-ink-3">{formatExact(atMs)}</p>
    </>
  );
}

/** In UTC, because the server renders it too. */
function probeText(probe: RecentProbe | undefined): string {
  if (probe === undefined) return 'No results yet';
  const latency = probe.latencyMs === null ? '' : `, ${formatMs(probe.latencyMs)}`;
  return `${stateWord(probe.state)}${latency}, ${formatExact(probe.atMs, 'UTC')}`;
}

'use client';
import { Pause, Play, Unplug } from 'lucide-react';
import { cx } from '@/app/_lib/cx';
import { pause, resume, useConnection, usePausedAtMs } from '@/app/_lib/live-store';
import { useRunningNow } from '@/app/_lib/now';
import { formatAge } from '@/common/base/format';

/** Pauses and resumes live updates. */
export function LiveSwitch() {
  const pausedAtMs = usePausedAtMs();
  const connection = useConnection();
  const age = useRunningNow((nowMs) => ageOf(nowMs - (pausedAtMs ?? nowMs)));
  const paused = pausedAtMs !== null;
  const lost = connection.state === 'lost';
  const Icon = paused ? Play : Unplug;
  return (
    <button
      type="button"
      aria-pressed={paused}
      title={paused ? 'Resume live updates' : 'Pause live updates'}
      onClick={paused ? resume : pause}
      className={cx(
        'group touch-target inline-flex h-8 items-center gap-2 rounded-md px-2.5 transition-colors',
        paused ? 'bg-warning-tint text-warning' : 'text-ink-2 hover:bg-hover hover:text-ink',
      )}
    >
      {paused || lost ? (
        <Icon aria-hidden className="size-3.5" strokeWidth={2} />
      ) : (
        <span aria-hidden className="relative grid size-3.5 place-items-center">
          <span className="size-2 rounded-full bg-accent group-hover:opacity-0" />
          <Pause className="absolute size-3.5 opacity-0 group-hover:opacity-100" strokeWidth={2} />
        </span>
      )}
      <span>{paused ? `Paused${age}` : lost ? 'Not live' : 'Live'}</span>
    </button>
  );
}

/** How long updates have been paused, as a suffix for "Paused". Empty during the first second. */
function ageOf(ageMs: number): string {
  return ageMs < 1_000 ? '' : ` ${formatAge(ageMs)}`;
}

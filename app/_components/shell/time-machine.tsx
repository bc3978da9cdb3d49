'use client';
import { History } from 'lucide-react';
import dynamic from 'next/dynamic';
import { usePathname, useRouter, useSearchParams } from 'next/navigation';
import { useState } from 'react';
import { cx } from '@/app/_lib/cx';

const MomentDialog = dynamic(
  () => import('./moment-dialog').then((module) => module.MomentDialog),
  {
    ssr: false,
  },
);

/** Pages that support snapshots. */
const SNAPSHOT_PAGES = ['/', '/nodes', '/compliance'];

/** Switches between live data and a past snapshot. */
export function TimeMachine() {
  const path = usePathname();
  const at = useSearchParams().get('at');
  const router = useRouter();
  const [choosing, setChoosing] = useState(false);
  const hasPast = SNAPSHOT_PAGES.includes(path);
  const isPast = hasPast && at !== null;
  return (
    <>
      <button
        type="button"
        aria-pressed={isPast}
        title="View the fleet at a past time"
        onClick={() => setChoosing(true)}
        className={cx(
          'touch-target inline-flex h-8 items-center gap-2 rounded-md px-2.5 transition-colors',
          isPast ? 'bg-warning-tint text-warning' : 'text-ink-2 hover:bg-hover hover:text-ink',
        )}
      >
        <History aria-hidden className="size-3.5" strokeWidth={2} />
        <span className="max-sm:sr-only">{isPast ? 'Past' : 'Now'}</span>
      </button>
      {choosing && (
        <MomentDialog
          onMoment={(atMs) => {
            setChoosing(false);
            router.push(`${hasPast ? path : '/'}?at=${atMs}`);
          }}
          onClose={() => setChoosing(false)}
        />
      )}
    </>
  );
}

import { History } from 'lucide-react';
import type { ReactNode } from 'react';
import { ButtonLink } from '@/app/_components/ui/button';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ExactTime } from '@/app/_components/ui/exact-time';
import { PageHeader } from '@/app/_components/ui/page-header';
import { PageTabs } from '@/app/_components/ui/page-tabs';

const PAGES = [
  { path: '/', label: 'Overview' },
  { path: '/nodes', label: 'Nodes' },
  { path: '/compliance', label: 'Compliance' },
];

interface HistoryFrameProps {
  readonly title: string;
  /** Path of the live page. */
  readonly path: string;
  readonly atMs: number;
  /** Start of the recorded history. */
  readonly sinceMs: number | null;
  /** Whether data exists for the selected time. */
  readonly isKnown: boolean;
  readonly children: ReactNode;
}

/** Marks a page as a past snapshot. */
export function HistoryFrame({ title, path, atMs, sinceMs, isKnown, children }: HistoryFrameProps) {
  return (
    <>
      <PageHeader
        title={title}
        note={
          <span className="text-warning">
            as of <ExactTime atMs={atMs} />
          </span>
        }
        actions={
          <>
            <ButtonLink href={`/history/changes?from=${atMs}`}>Changes since then</ButtonLink>
            <ButtonLink href={path} variant="primary">
              Back to now
            </ButtonLink>
          </>
        }
      />
      <PageTabs
        label="Snapshot"
        tabs={PAGES.map((page) => ({ href: `${page.path}?at=${atMs}`, label: page.label }))}
        openHref={`${path}?at=${atMs}`}
      />
      {isKnown ? (
        children
      ) : (
        <div className="rounded-lg border border-line bg-surface">
          <EmptyState icon={History} title="No data for this time">
            {sinceMs === null ? (
              'Snapshots are recorded every minute, starting with a node’s first report.'
            ) : (
              <>
                History starts at <ExactTime atMs={sinceMs} />.
              </>
            )}
          </EmptyState>
        </div>
      )}
    </>
  );
}

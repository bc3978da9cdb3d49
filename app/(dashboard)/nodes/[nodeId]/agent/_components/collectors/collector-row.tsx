'use client';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { ChevronRight, Play } from 'lucide-react';
import { useId } from 'react';
import { CopyAs } from '@/app/_components/copy-as';
import { Badge } from '@/app/_components/ui/badge';
import { Button } from '@/app/_components/ui/button';
import { FormError } from '@/app/_components/ui/form-error';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { Status } from '@/app/_components/ui/status';
import { RowTh, Td } from '@/app/_components/ui/table';
import { cx } from '@/app/_lib/cx';
import { useTRPC } from '@/app/_lib/trpc';
import {
  formatCount,
  formatMs,
  formatPercent,
  formatSeconds,
  NOT_KNOWN,
} from '@/common/base/format';
import type { CollectorView } from '@/common/fleet/node';
import type { SeriesRow } from '@/common/metrics/range';
import { COLLECTOR_STATUS, type Cost } from '../../../_components/prepare-collectors';
import { RawTree } from './raw-tree';

interface CollectorRowProps {
  readonly nodeId: string;
  readonly mayRun: boolean;
  readonly view: CollectorView;
  readonly cost: Cost;
  /** Undefined until fetched. */
  readonly rows: readonly SeriesRow[] | undefined;
  readonly isOpen: boolean;
  readonly onToggle: () => void;
}

const COLUMNS = 9;

/** A collector. Expands to show its latest output. */
export function CollectorRow({
  nodeId,
  mayRun,
  view,
  cost,
  rows,
  isOpen,
  onToggle,
}: CollectorRowProps) {
  const id = useId();
  const [kind, word] = COLLECTOR_STATUS[view.state];
  return (
    <>
      <tr className="align-top hover:bg-hover/60">
        <RowTh className="max-w-sm align-top">
          <button
            type="button"
            aria-expanded={isOpen}
            aria-controls={id}
            onClick={onToggle}
            className="touch-target flex items-start gap-1.5 rounded-sm text-left"
          >
            <ChevronRight
              aria-hidden
              className={cx('mt-0.5 size-4 shrink-0 text-ink-3', isOpen && 'rotate-90')}
            />
            <span>
              <span className="font-mono">{view.collector}</span>
              <span className="block text-small text-ink-3">{view.summary}</span>
            </span>
          </button>
        </RowTh>
        <Td className="min-w-32 align-top">
          <Status kind={kind} word={word} />
          {view.reason !== '' && (
            <p className="mt-0.5 max-w-md text-small text-ink-2 [overflow-wrap:anywhere]">
              {view.reason}
            </p>
          )}
          {view.fix !== '' && view.state !== 'ok' && (
            <p className="max-w-md text-small text-ink-3 [overflow-wrap:anywhere]">{view.fix}</p>
          )}
        </Td>
        <Td className="wide align-top">
          <Badge>{view.pack}</Badge>
        </Td>
        <Td numeric className="wide align-top whitespace-nowrap">
          {formatSeconds(view.intervalMs / 1_000)}
        </Td>
        <Td numeric className="wide align-top whitespace-nowrap text-ink-2">
          {view.lastRunMs === null ? NOT_KNOWN : <RelativeTime atMs={view.lastRunMs} short />}
        </Td>
        <Td numeric className="align-top">
          {view.runs === 0 ? NOT_KNOWN : formatMs(view.durationMsMean)}
        </Td>
        <Td numeric className="wide align-top whitespace-nowrap text-ink-2">
          {cost.sharePercent === null ? NOT_KNOWN : formatPercent(cost.sharePercent)}
        </Td>
        <Td numeric className="wide align-top whitespace-nowrap">
          {formatCount(view.seriesCount)}
        </Td>
        <Td numeric className={cx('wide align-top', view.failures > 0 && 'text-critical')}>
          {formatCount(view.failures)}
        </Td>
      </tr>
      {isOpen && (
        <tr id={id}>
          <td colSpan={COLUMNS} className="border-b border-line bg-canvas p-0">
            {mayRun && <RunCollector nodeId={nodeId} collector={view.collector} />}
            <RawTree nodeId={nodeId} view={view} rows={rows} />
          </td>
        </tr>
      )}
    </>
  );
}

interface RunCollectorProps {
  readonly nodeId: string;
  readonly collector: string;
}

/** Runs a collector immediately. Its output appears below. */
function RunCollector({ nodeId, collector }: RunCollectorProps) {
  const trpc = useTRPC();
  const cache = useQueryClient();
  const run = useMutation(
    trpc.collectors.run.mutationOptions({
      onSuccess: () => cache.invalidateQueries(trpc.metrics.rows.pathFilter()),
    }),
  );
  const wanted = { nodeId, collector };
  return (
    <div className="flex flex-col gap-2 border-b border-line px-4 py-3">
      <div className="flex flex-wrap items-center gap-3">
        <Button icon={Play} busy={run.isPending} onClick={() => run.mutate(wanted)}>
          Run now
        </Button>
        <span role="status" className="text-ink-2">
          {run.data !== undefined &&
            `Run finished: ${COLLECTOR_STATUS[run.data.state][1]}. ${run.data.reason}`}
        </span>
      </div>
      <FormError>{run.error?.message}</FormError>
      <CopyAs path="collectors.run" input={wanted} onNode={`opsbro collectors run ${collector}`} />
    </div>
  );
}

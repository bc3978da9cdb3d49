'use client';

import { useQuery } from '@tanstack/react-query';
import { parseAsInteger, useQueryState } from 'nuqs';
import { Button } from '@/app/_components/ui/button';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { FormError } from '@/app/_components/ui/form-error';
import { TextField } from '@/app/_components/ui/text-field';
import { readLocalTime } from '@/app/_lib/local-time';
import { shownNowMs } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import { MINUTE_MS } from '@/common/base/duration';
import { formatExact } from '@/common/base/format';
import type { CollectorView } from '@/common/fleet/node';
import { CollectorNotice } from '../../_components/collector-notice';
import { TopProcesses } from '../../_components/top-processes';
import { useCollectors } from '../../_components/use-collectors';

/** The format of a `datetime-local` input, in the browser's time zone. */
function localText(atMs: number): string {
  return new Date(atMs - new Date(atMs).getTimezoneOffset() * MINUTE_MS).toISOString().slice(0, 16);
}

export function NodeProcesses({
  nodeId,
  first,
}: {
  nodeId: string;
  first: readonly CollectorView[];
}) {
  const collectors = useCollectors(nodeId, first);
  const [atMs, setAtMs] = useQueryState('moment', parseAsInteger);
  const past = useQuery(
    useTRPC().history.processes.queryOptions(
      { nodeId, atMs: atMs ?? 0 },
      { enabled: atMs !== null, retry: false },
    ),
  );
  const pick = (text: string) => {
    const pickedMs = readLocalTime(text).atMs;
    // The end of the chosen minute, so that its own sample is included.
    if (pickedMs > 0) void setAtMs(pickedMs + MINUTE_MS - 1);
  };
  return (
    <>
      <div className="flex flex-wrap items-end gap-2">
        <TextField
          label="Show processes at"
          name="moment"
          type="datetime-local"
          suppressHydrationWarning
          value={atMs === null ? '' : localText(Math.min(Math.abs(atMs), 8e12))}
          onChange={({ target }) => pick(target.value)}
        />
        <Button onClick={() => void setAtMs((atMs ?? shownNowMs()) - 15 * MINUTE_MS)}>
          15 min earlier
        </Button>
        <Button disabled={atMs === null} onClick={() => void setAtMs(null)}>
          Now
        </Button>
      </div>
      <FormError>{past.error?.message}</FormError>
      {atMs === null && (
        <CollectorNotice
          title="No process data"
          collector={collectors.find(({ collector }) => collector === 'processes')}
        />
      )}
      {past.data === null && (
        <EmptyState title="No sample at this time">
          Samples are kept by the minute for two hours, then every 15 minutes for two days.
        </EmptyState>
      )}
      {past.data != null && (
        <p role="status" className="text-ink-2">
          Sampled at {formatExact(past.data.atMs)}.
        </p>
      )}
      <div className="grid items-start gap-4 xl:grid-cols-2">
        <TopProcesses
          collectors={
            atMs === null
              ? collectors
              : [{ collector: 'processes', facts: past.data?.facts ?? null }]
          }
        />
      </div>
    </>
  );
}

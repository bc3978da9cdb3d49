'use client';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { FormError } from '@/app/_components/ui/form-error';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { useTRPC } from '@/app/_lib/trpc';
import type { DriftCauses } from '@/common/compliance/drift-cause';

interface DriftCauseListProps {
  readonly nodeId: string;
  readonly rules: string;
  readonly rule: string;
}

/** Changes on a node just before a rule drifted, fetched on demand. */
export function DriftCauseList(asked: DriftCauseListProps) {
  const trpc = useTRPC();
  const [isOpen, setOpen] = useState(false);
  const { data, error } = useQuery(
    trpc.compliance.causes.queryOptions({ ...asked }, { enabled: isOpen, retry: false }),
  );
  return (
    <Disclosure
      summary="Changes before this result"
      className="mt-1.5"
      onToggle={() => setOpen(true)}
    >
      <FormError>{error?.message}</FormError>
      {data === undefined && error === null && <Skeleton className="h-8" />}
      {data !== undefined && <Causes {...data} />}
    </Disclosure>
  );
}

function Causes({ causes, note }: DriftCauses) {
  return (
    <div className="flex flex-col gap-1 pl-6">
      {causes.length === 0 && <p className="text-ink-2">No changes were recorded.</p>}
      <ol className="flex flex-col gap-1">
        {causes.map(({ atMs, kind, text, actor }) => (
          <li key={`${atMs} ${kind} ${text}`} className="[overflow-wrap:anywhere]">
            <RelativeTime atMs={atMs} className="mr-2 text-small text-ink-3" />
            {text}
            {actor !== '' && <span className="text-ink-3">, by {actor}</span>}
          </li>
        ))}
      </ol>
      {note !== '' && <p className="text-small text-ink-3">Node logs unavailable: {note}</p>}
    </div>
  );
}

'use client';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { FormError } from '@/app/_components/ui/form-error';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { useTRPC } from '@/app/_lib/trpc';
import type { RuleHistoryRow } from '@/common/compliance/compliance-view';
import { PlannedChange } from './planned-changes';

/** Changes made by a rule or generator, fetched from the node on demand. */
export function AppliedChanges({ nodeId, changes }: Pick<RuleHistoryRow, 'nodeId' | 'changes'>) {
  const [isOpen, setOpen] = useState(false);
  return (
    <Disclosure
      summary="Applied changes"
      className="min-w-0 basis-full"
      onToggle={() => setOpen(true)}
    >
      <div className="flex flex-col gap-2 pl-6">
        {isOpen && changes.map((id) => <Made key={id} nodeId={nodeId} id={id} />)}
      </div>
    </Disclosure>
  );
}

function Made({ nodeId, id }: { readonly nodeId: string; readonly id: string }) {
  const { data, error } = useQuery(
    useTRPC().compliance.change.queryOptions({ nodeId, id }, { retry: false }),
  );
  if (data !== undefined) return <PlannedChange change={data} verb={`diff ${id}`} />;
  return error === null ? <Skeleton className="h-8" /> : <FormError>{error.message}</FormError>;
}

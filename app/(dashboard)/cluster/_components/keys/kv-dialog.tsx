'use client';
import { useQuery } from '@tanstack/react-query';
import { PermissionNotice } from '@/app/_components/missing-permission';
import { Dialog } from '@/app/_components/ui/dialog';
import { FormError } from '@/app/_components/ui/form-error';
import { useTRPC } from '@/app/_lib/trpc';
import type { AuthoredKvRecord } from '@/common/fleet/kv';
import { KvForm } from './kv-form';
import { KvStatus } from './kv-status';

interface KvDialogProps {
  readonly nodeId: string;
  /** The key; empty for a new entry. */
  readonly name: string;
  readonly mayWrite: boolean;
  readonly onClose: () => void;
}

/** A full value, refetched when the dialog opens. */
export function KvDialog({ nodeId, name, mayWrite, onClose }: KvDialogProps) {
  const { kv } = useTRPC();
  const isNew = name === '';
  const { data, error } = useQuery(
    kv.get.queryOptions(
      { nodeId, key: name },
      // The next write is a compare-and-set against this read, so do not refetch.
      { enabled: !isNew, staleTime: Number.POSITIVE_INFINITY, gcTime: 0, retry: false },
    ),
  );
  const first = isNew ? null : data;
  return (
    <Dialog title={isNew ? 'New value' : name} onClose={onClose} className="sm:max-w-2xl">
      {first === undefined && (
        <div className="p-4 text-ink-2">
          {error === null ? 'Querying the agent…' : <FormError>{error.message}</FormError>}
        </div>
      )}
      {first !== undefined && mayWrite && (
        <KvForm nodeId={nodeId} name={name} first={first} onClose={onClose} />
      )}
      {first !== undefined && !mayWrite && <KvReadOnlyView record={first} />}
    </Dialog>
  );
}

/** The read-only view. */
function KvReadOnlyView({ record }: { readonly record: AuthoredKvRecord | null }) {
  return (
    <div className="flex flex-col gap-3 p-4">
      <KvStatus known={record} isBeaten={false} />
      <pre className="max-h-96 overflow-auto rounded-md border border-line bg-canvas p-2 font-mono text-small">
        {record?.value ?? 'This key has no value.'}
      </pre>
      <PermissionNotice
        grant="enforce"
        action="A value can change generated files on hosts, so editing it"
      />
    </div>
  );
}

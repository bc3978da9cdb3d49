'use client';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { useTRPC } from '@/app/_lib/trpc';
import type { AuthoredKvRecord, KvWrite } from '@/common/fleet/kv';

interface Place {
  readonly nodeId: string;
  readonly key: string;
}

interface Refusal {
  readonly data?: { readonly code?: string | undefined } | null | undefined;
}

/**
 * Compare-and-set writes and deletes. After a conflict, `isBeaten` is true and `known` is the
 * current record, which the next write compares against.
 */
export function useKvWrite(place: Place, first: AuthoredKvRecord | null, onDone: () => void) {
  const { kv } = useTRPC();
  const client = useQueryClient();
  const [known, setKnown] = useState(first);
  const [isBeaten, setIsBeaten] = useState(false);

  const outcome = {
    onSuccess: onDone,
    async onError({ data }: Refusal) {
      if (data?.code !== 'CONFLICT') return;
      // A cached record would be shown again when the dialog next opens.
      setKnown(await client.fetchQuery(kv.get.queryOptions(place, { staleTime: 0, gcTime: 0 })));
      setIsBeaten(true);
    },
  };
  const saving = useMutation(kv.put.mutationOptions(outcome));
  const deleting = useMutation(kv.delete.mutationOptions(outcome));
  const { nodeId, key } = place;
  const expected = { key, version: known?.version ?? 'none' };
  const error = saving.error ?? deleting.error;
  return {
    known,
    isBeaten,
    expected,
    /** Reports errors other than conflicts. */
    state: {
      isPending: saving.isPending || deleting.isPending,
      error: error?.data?.code === 'CONFLICT' ? null : error,
    },
    write: (write: KvWrite) => saving.mutate({ ...write, nodeId }),
    delete: () => deleting.mutate({ ...expected, nodeId }),
  };
}

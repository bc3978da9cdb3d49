'use client';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { ParentsDialog } from '@/app/_components/parents/parents-dialog';
import { Button } from '@/app/_components/ui/button';
import { FormError } from '@/app/_components/ui/form-error';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural } from '@/common/base/format';
import type { NodeQuery } from '@/common/fleet/node-query';
import { CHILDREN_MAX } from '@/common/fleet/parent';

const PAGE_SIZE = 200;

/** Sets the parents of all nodes that match the list's filter, on every page. */
export function SetParentsButton({ query }: { query: NodeQuery }): ReactElement | null {
  const trpc = useTRPC();
  const cache = useQueryClient();
  const matches = useMutation({
    async mutationFn(): Promise<string[]> {
      const refs: string[] = [];
      for (let page = 0; ; page++) {
        const wanted = { ...query, sort: 'name', page, pageSize: PAGE_SIZE } as const;
        const { rows, total } = await cache.fetchQuery(
          trpc.nodes.list.queryOptions(wanted, { staleTime: 0 }),
        );
        if (total > CHILDREN_MAX)
          throw new Error(`The limit is ${CHILDREN_MAX} nodes at once. Narrow the filter.`);
        refs.push(...rows.map(({ id }) => `node:${id}`));
        if (rows.length < PAGE_SIZE) return refs;
      }
    },
  });
  if (!useMayEdit()) return null;
  return (
    <>
      <Button busy={matches.isPending} onClick={() => matches.mutate()}>
        Set parents
      </Button>
      {matches.error !== null && <FormError>{matches.error.message}</FormError>}
      {matches.data !== undefined && (
        <ParentsDialog
          subject={formatPlural(matches.data.length, 'node')}
          childRefs={matches.data}
          onClose={matches.reset}
        />
      )}
    </>
  );
}

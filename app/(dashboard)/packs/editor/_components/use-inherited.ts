'use client';
import { type UseQueryResult, useQuery } from '@tanstack/react-query';
import { useTRPC } from '@/app/_lib/trpc';
import { PACK_NAME_FORM } from '@/common/base/pack';
import type { PackFileText } from '@/common/packs/pack-revision';

/** The files of a pack that a scope can override. */
export function useInherited(
  scope: string,
  pack: string,
  isWanted = true,
): Pick<UseQueryResult<PackFileText[], { message: string }>, 'data' | 'error'> {
  const { packs } = useTRPC();
  return useQuery(
    packs.inherited.queryOptions(
      { scope, pack },
      { enabled: isWanted && PACK_NAME_FORM.test(pack) },
    ),
  );
}

export function packOf(path: string): string {
  return path.split('/', 1)[0] ?? '';
}

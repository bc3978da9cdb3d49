import { AppError } from '@/common/base/errors';
import { memberId } from '@/common/fleet/member';
import type { Sql } from '@/server/db/database';
import type { ResolveNodeRefs } from '@/server/platform/trpc/node-refs';
import { findIds, findNodeNames, type IdKind } from './node-ref-queries';

/**
 * Replaces node names with IDs. An ID takes precedence, even that of a removed node, because a
 * host chooses its own name. Throws NOT_FOUND for an unknown name and INVALID for an ambiguous one.
 * @param isSourceId recognises the sample sources whose ID is valid before their first sample
 */
export function createNodeResolver(
  sql: Sql,
  isSourceId: (text: string) => boolean,
): ResolveNodeRefs {
  // An ID never changes its meaning, so it is looked up once. Names are never cached.
  const kinds = new Map<string, IdKind>();
  const isSource = (ref: string): boolean => kinds.get(ref) === 'source' || isSourceId(ref);

  return async (refs, { prefersSource = false, unknownLengthMax = 0 }) => {
    const isId = (ref: string): boolean =>
      kinds.get(ref) === 'node' || (prefersSource && isSource(ref));
    const unseen = refs.filter((ref) => !isId(ref));
    if (unseen.length > 0)
      for (const { id, kind } of await findIds(sql, unseen)) kinds.set(id, kind);
    if (refs.every(isId)) return [...refs];
    const names = await findNodeNames(sql);
    return refs.map((ref) => {
      const id = isId(ref) ? ref : names.idOf(ref);
      if (id !== undefined) return id;
      // History and gossip have IDs of which the server has no other record.
      if (memberId.safeParse(ref).success || isSource(ref) || ref.length <= unknownLengthMax)
        return ref;
      throw new AppError('NOT_FOUND', `Node ${ref} not found.`);
    });
  };
}

import type { SearchHit, SearchQuery } from '@/common/admin/search';
import { type Findable, findAll, queryWords } from '@/common/base/fuzzy';
import type { NamedDocument, SearchStore } from './search-store';

/** Candidates per kind, from which the best matches are shown. */
const CANDIDATES = 50;

/** Searches nodes, checks, groups, roles and packs by name. */
export function createSearchService(store: SearchStore) {
  return {
    /** The best matches grouped by kind. An empty query has no results. */
    async find({ query, limit }: SearchQuery): Promise<SearchHit[]> {
      const words = queryWords(query);
      if (words.length === 0) return [];
      const wanted = { words, limit: CANDIDATES };
      const named = async (kind: NamedDocument) => {
        const keys = nearest(await store.keys(kind, wanted), query, (key) => ({ label: key }));
        return store.documents(kind, keys.slice(0, limit));
      };
      const hits = async (found: Promise<SearchHit[]>) => {
        const ranked = nearest(await found, query, ({ label, note }) => ({
          label,
          keywords: note,
        }));
        return ranked.slice(0, limit);
      };
      const kinds = await Promise.all([
        hits(store.nodes(wanted)),
        named('check'),
        hits(store.groups(wanted)),
        named('role'),
        named('pack'),
      ]);
      return kinds.flat();
    },
  };
}

/** The database matches any subsequence, so poor matches are dropped here. */
function nearest<T>(
  candidates: readonly T[],
  query: string,
  wordsOf: (candidate: T) => Findable,
): readonly T[] {
  const findable = candidates.map((candidate) => ({ candidate, ...wordsOf(candidate) }));
  return findAll(findable, query).map(({ candidate }) => candidate);
}

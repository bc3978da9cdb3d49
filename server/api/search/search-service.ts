import type { SearchHit, SearchKind, SearchQuery } from '@/common/admin/search';
import type { Findable } from '@/common/base/fuzzy';
import { findAll, queryWords } from '@/common/base/fuzzy';
import type { RuleGroupStatus } from '@/common/metrics/rules/rule-status';
import type { Database } from '@/server/db/database';
import type { DeployedMonitors } from '@/server/monitors/deployed-monitors';
import type { NamedDocument } from './search-store';
import { createSearchStore, titledHit } from './search-store';

/** Candidates per kind, from which the best matches are shown. */
const CANDIDATES = 50;

interface SearchServiceDeps {
  readonly database: Database;
  readonly deployedMonitors: Pick<DeployedMonitors, 'list'>;
  readonly queryRules: { list(): Promise<readonly RuleGroupStatus[]> };
}

export type SearchService = ReturnType<typeof createSearchService>;

/** Searches resources by name. */
export function createSearchService(deps: SearchServiceDeps) {
  const store = createSearchStore(deps.database);
  return {
    /** The best matches grouped by kind. An empty query has no results. */
    async find({ query, kinds, limit }: SearchQuery): Promise<SearchHit[]> {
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
      const finders: Readonly<Record<SearchKind, () => Promise<SearchHit[]>>> = {
        node: () => hits(store.nodes(wanted)),
        check: () => named('check'),
        group: () => hits(store.groups(wanted)),
        role: () => named('role'),
        pack: () => named('pack'),
        monitor: () => hits(monitorHits(deps)),
        alert: () => store.alerts({ words, limit }),
        'metric-rule': () => hits(metricRuleHits(deps)),
        'compliance-rule': () =>
          hits(store.complianceRules().then((all) => all.filter((hit) => hasWords(hit, words)))),
      };
      return (await Promise.all([...new Set(kinds)].map((kind) => finders[kind]()))).flat();
    },
  };
}

/** Almost any short word matches a sentence if gaps are allowed. */
function hasWords({ label, note }: SearchHit, words: readonly string[]): boolean {
  return words.every((word) => `${label} ${note}`.toLowerCase().includes(word));
}

async function monitorHits({ deployedMonitors }: SearchServiceDeps): Promise<SearchHit[]> {
  return (await deployedMonitors.list()).map(({ name, definition }) => {
    const target = definition !== null && 'target' in definition ? [definition.target] : [];
    return titledHit(
      'monitor',
      name,
      definition?.title || name,
      [...target, ...(definition?.tags ?? []), `monitors.${name}`].join(' · '),
    );
  });
}

async function metricRuleHits({ queryRules }: SearchServiceDeps): Promise<SearchHit[]> {
  const rules = (await queryRules.list()).flatMap((group) => group.rules);
  const notes = new Map(rules.map(({ name, query }) => [name, `rules.${name} · ${query}`]));
  return [...notes].map(([name, note]) => titledHit('metric-rule', name, name, note));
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

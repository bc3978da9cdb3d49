import type { Sql } from '@/server/db/database';
import { packsWithRules } from './revision-store';
import { shippedPacks } from './shipped-packs';

/** Built-in and deployed packs that have rules or generators. */
export async function findRulePacks(sql: Sql): Promise<ReadonlySet<string>> {
  const shipped = [...shippedPacks().keys()].flatMap(
    (path) => /^([^/]+)\/(?:compliance|generators)\//.exec(path)?.[1] ?? [],
  );
  return new Set([...shipped, ...(await packsWithRules(sql))]);
}

import { RULE_MODES_FILE } from '@/common/compliance/rule-modes';
import { hashOfText } from '@/common/node/text-hash';
import type {
  FileDifference,
  PackSource,
  RevisionFile,
  RevisionRow,
} from '@/common/packs/pack-revision';
import type { Sql } from '@/server/db/database';
import { fromJson, toJson } from '@/server/db/json-column';

export interface StoredRevision {
  readonly scope: string;
  /** 0 for a scope that was never written to. */
  readonly number: number;
  readonly files: readonly RevisionFile[];
  /** The label of the last source directory; empty for none. */
  readonly source: string;
  /** The revision that exactly matched that directory; 0 for none. */
  readonly sourced: number;
  /** Replaces `sourced` for the packs that a limited token has pushed or restored since. */
  readonly packSources: readonly PackSource[];
  /** False for revisions of version 0.1.0: an agent refuses other files under the same number. */
  readonly omitsMonitors?: boolean;
}

export interface NewRevision extends StoredRevision {
  readonly changed: readonly FileDifference[];
  readonly author: string;
  readonly reason: string;
  readonly createdMs: number;
  readonly isInternal?: boolean;
}

/** The given revision, or by default the newest, which is empty for a new scope. */
export async function findRevision(
  sql: Sql,
  scope: string,
  number?: number,
): Promise<StoredRevision | undefined> {
  const { rows } = await sql.query<StoredRevision>(
    `SELECT scope, number, files, source, sourced, "packSources", "omitsMonitors" FROM "PackRevision"
     WHERE scope = $1 AND ($2::int4 IS NULL OR number = $2) ORDER BY number DESC LIMIT 1`,
    [scope, number ?? null],
  );
  const isNone = rows.length === 0 && (number === undefined || number === 0);
  return isNone
    ? { scope, number: 0, files: [], source: '', sourced: 0, packSources: [] }
    : rows[0];
}

/** The file changes of a revision. */
export async function findChanged(
  sql: Sql,
  scope: string,
  number: number,
): Promise<readonly FileDifference[]> {
  const where = { scope, number };
  const row = await sql.prisma.packRevision.findFirst({ where, select: { changed: true } });
  return fromJson(row?.changed ?? []);
}

/** The revision before this one; 0 if there is none. Numbers are skipped after a restore. */
export async function findFormerNumber(sql: Sql, scope: string, number: number): Promise<number> {
  const former = await sql.prisma.packRevision.findFirst({
    where: { scope, number: { lt: number }, isInternal: false },
    orderBy: { number: 'desc' },
    select: { number: true },
  });
  return former?.number ?? 0;
}

/** The newest revision that changed a file; number 0 if none did. */
export async function findLastChange(
  sql: Sql,
  scope: string,
  path: string,
): Promise<Pick<RevisionRow, 'number' | 'author'>> {
  const { rows } = await sql.query<Pick<RevisionRow, 'number' | 'author'>>(
    `SELECT number, author FROM "PackRevision"
     WHERE scope = $1 AND changed @> $2::jsonb AND NOT "isInternal" ORDER BY number DESC LIMIT 1`,
    [scope, JSON.stringify([{ path }])],
  );
  return rows[0] ?? { number: 0, author: '' };
}

/** The files that changed since a time, or after a revision. */
export async function findRecentPaths(
  sql: Sql,
  scope: string,
  { sinceMs, revision }: { readonly sinceMs: number; readonly revision: number },
): Promise<string[]> {
  const { rows } = await sql.query<{ path: string }>(
    `SELECT DISTINCT file ->> 'path' AS path FROM "PackRevision", jsonb_array_elements(changed) AS file
     WHERE scope = $1 AND ("createdAt" >= $2 OR number > $3)`,
    [scope, new Date(sinceMs), revision],
  );
  return rows.map(({ path }) => path);
}

/** The hash of the shipped base version that each file had when its content was first deployed. */
export async function findFormerOrigins(
  sql: Sql,
  scope: string,
  files: readonly RevisionFile[],
): Promise<ReadonlyMap<string, string>> {
  const { rows } = await sql.query<{ path: string; origin: string }>(
    `SELECT DISTINCT ON (wanted.path) wanted.path, file ->> 'origin' AS origin
     FROM "PackRevision" revision, jsonb_array_elements(changed) AS file,
       unnest($2::text[], $3::text[]) AS wanted(path, sha256)
     WHERE scope = $1 AND file ? 'origin' AND file ->> 'path' = wanted.path
       AND number <= (SELECT min(first.number) FROM "PackRevision" first WHERE first.scope = $1
         AND first.files @> jsonb_build_array(jsonb_build_object('path', wanted.path, 'sha256', wanted.sha256)))
     ORDER BY wanted.path, number DESC`,
    [scope, files.map(({ path }) => path), files.map(({ sha256 }) => sha256)],
  );
  return new Map(rows.map(({ path, origin }) => [path, origin]));
}

/** The hash of each file's shipped base version, as of its last change. */
export async function findOrigins(sql: Sql, scope: string): Promise<ReadonlyMap<string, string>> {
  const { rows } = await sql.query<{ path: string; origin: string }>(
    `SELECT DISTINCT ON (file ->> 'path') file ->> 'path' AS path, file ->> 'origin' AS origin
     FROM "PackRevision", jsonb_array_elements(changed) AS file
     WHERE scope = $1 AND file ? 'origin' ORDER BY file ->> 'path', number DESC`,
    [scope],
  );
  return new Map(rows.map(({ path, origin }) => [path, origin]));
}

/**
 * The newest revision of each scope, found scope by scope: scopes are few, and revisions are kept
 * forever.
 */
const NEWEST = `newest AS (
  (SELECT scope, files FROM "PackRevision" ORDER BY scope DESC, number DESC LIMIT 1)
  UNION ALL
  SELECT below.scope, below.files FROM newest, LATERAL (
    SELECT scope, files FROM "PackRevision" WHERE scope < newest.scope
    ORDER BY scope DESC, number DESC LIMIT 1) below
)`;

/** Deployed packs with rules or generators, in any scope. */
export async function packsWithRules(sql: Sql): Promise<ReadonlySet<string>> {
  const { rows } = await sql.query<{ pack: string }>(
    `WITH RECURSIVE ${NEWEST}
     SELECT DISTINCT split_part(file ->> 'path', '/', 1) AS pack
     FROM newest, jsonb_array_elements(files) AS file
     WHERE split_part(file ->> 'path', '/', 2)
       IN ('compliance', 'generators', 'installers', 'installors', '${RULE_MODES_FILE}')`,
  );
  return new Set(rows.map(({ pack }) => pack));
}

/** Serialises pack changes, so that each revision sees its predecessor. */
export async function lockRevisions(sql: Sql): Promise<void> {
  await sql.query('LOCK TABLE "PackRevision" IN EXCLUSIVE MODE');
}

/** Maximum revisions lost in a restore. A node claiming more could exhaust the numbers. */
const LACKED_MAX = 100_000;

/** Exceeds every node's revision, because a restored database may be behind the nodes. */
export async function nextNumber(sql: Sql, scope: string): Promise<number> {
  const { rows } = await sql.query<{ next: number }>(
    `SELECT GREATEST(known, (SELECT max(revision) FROM "NodePacks"
                             WHERE scope = $1 AND revision <= known + ${LACKED_MAX})) + 1 AS next
     FROM (SELECT COALESCE(max(number), 0) AS known FROM "PackRevision" WHERE scope = $1) own`,
    [scope],
  );
  return rows[0]?.next ?? 1;
}

/** Whether a node runs a revision that was lost in a restore, and so rejects the newest one. */
export async function hasNodeAhead(sql: Sql, scope: string): Promise<boolean> {
  const { rows } = await sql.query(
    `SELECT 1 FROM "NodePacks",
       (SELECT COALESCE(max(number), 0) AS newest FROM "PackRevision" WHERE scope = $1) own
     WHERE scope = $1 AND (revision > newest OR (revision = newest AND refused > 0)) LIMIT 1`,
    [scope],
  );
  return rows.length > 0;
}

export async function addRevision(sql: Sql, revision: NewRevision): Promise<void> {
  const { scope, number, author, reason, source, sourced, isInternal = false } = revision;
  await sql.prisma.packRevision.create({
    data: {
      ...{ scope, number, author, reason, source, sourced, isInternal, omitsMonitors: true },
      files: toJson(revision.files),
      changed: toJson(revision.changed),
      packSources: toJson(revision.packSources),
      createdAt: new Date(revision.createdMs),
    },
    select: { number: true },
  });
}

/** @returns their hashes, in the same order */
export async function saveTexts(sql: Sql, texts: readonly string[]): Promise<readonly string[]> {
  const hashes = texts.map(hashOfText);
  await sql.query(
    `INSERT INTO "PackText" (sha256, text) SELECT * FROM unnest($1::text[], $2::text[])
     ON CONFLICT DO NOTHING`,
    [hashes, texts],
  );
  return hashes;
}

/** Stores a text with placeholders under the hash of the text with its secrets. */
export async function saveMaskedText(sql: Sql, sha256: string, masked: string): Promise<void> {
  const row = { sha256, text: masked };
  await sql.prisma.packText.upsert({ where: { sha256 }, create: row, update: row });
}

/** Keyed by hash, with placeholders for secrets. Missing texts are omitted. */
export async function findTexts(
  sql: Sql,
  hashes: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const { rows } = await sql.query<{ sha256: string; text: string }>(
    'SELECT sha256, text FROM "PackText" WHERE sha256 = ANY($1::text[])',
    [hashes],
  );
  return new Map(rows.map(({ sha256, text }) => [sha256, text]));
}

/**
 * Newest first. Files are counted after paging, which takes 30 ms instead of 440 ms with 10,000
 * revisions.
 * @param before returns only older revisions
 */
export async function listRevisions(
  sql: Sql,
  { scope, before, limit }: { scope: string; before: number | null; limit: number },
): Promise<readonly RevisionRow[]> {
  const { rows } = await sql.query<Omit<RevisionRow, 'createdMs'> & { createdAt: Date }>(
    `SELECT scope, number, author, reason, "createdAt", changed,
       jsonb_array_length(files) AS files
     FROM (SELECT * FROM "PackRevision" WHERE scope = $1 AND ($2::int4 IS NULL OR number < $2)
           AND NOT "isInternal" ORDER BY number DESC LIMIT $3) newest
     ORDER BY number DESC`,
    [scope, before, limit],
  );
  return rows.map(({ createdAt, ...row }) => ({ ...row, createdMs: createdAt.getTime() }));
}

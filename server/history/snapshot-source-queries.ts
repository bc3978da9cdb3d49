import type { PackDescriptor } from '@/common/base/pack-descriptor';
import type { SnapshotEntries, SnapshotPart } from '@/common/fleet/node-snapshot';
import type { Sql } from '@/server/db/database';
import { DOCUMENTS, nodesWithSameDocumentsSql } from '@/server/db/document-sql';

/** Parts that are read together; each source has a stamp that changes with it. */
export const SNAPSHOT_SOURCES = ['node', 'checks', 'rules', 'packs', 'lists', 'facts'] as const;
export type SnapshotSource = (typeof SNAPSHOT_SOURCES)[number];

/** Character limits for a key or value, and for a whole part. */
const TEXT_LENGTH = 300;
const PART_LENGTH = 500_000;

type Parts = ReadonlyMap<SnapshotPart, SnapshotEntries>;
type PartsOfNodes = ReadonlyMap<string, Parts>;
type Read = (sql: Sql, nodeIds: readonly string[]) => Promise<PartsOfNodes>;

/** Readers of current node state in snapshot format. */
export const PRESENT: Readonly<Record<SnapshotSource, Read>> = {
  async node(sql, nodeIds) {
    const { rows } = await sql.query<NodeFound>(
      `SELECT id, name, zone, os, kernel, architecture, addresses, "agentVersion", admission,
         "memberOf", memberships FROM "Node" WHERE id = ANY($1::text[])`,
      [nodeIds],
    );
    return new Map(
      rows.map(({ id, memberOf, memberships, zone, addresses, ...plain }) => {
        const about = { ...plain, zone: zone || 'default', addresses: addresses.join(', ') };
        const reasons = groupReasons(memberships);
        const groups = memberOf.map((name) => [name, reasons.get(name) ?? 'given'] as const);
        return [id, partsOf({ node: Object.entries(about), groups })];
      }),
    );
  },

  async checks(sql, nodeIds) {
    const { rows } = await sql.query<Keyed>(
      `SELECT "nodeId", "check" AS key, state AS text FROM "NodeCheck"
       WHERE "nodeId" = ANY($1::text[]) AND applies ORDER BY "check"`,
      [nodeIds],
    );
    return byNode(nodeIds, 'checks', rows);
  },

  async rules(sql, nodeIds) {
    const { rows } = await sql.query<Keyed>(
      `SELECT "nodeId", rules || ' ' || rule AS key, state AS text FROM "NodeRule"
       WHERE "nodeId" = ANY($1::text[]) ORDER BY rules, rule`,
      [nodeIds],
    );
    return byNode(nodeIds, 'rules', rows);
  },

  async packs(sql, nodeIds) {
    const { rows } = await sql.query<{ ids: string[]; descriptors: PackDescriptor[] }>(
      `SELECT ids, (SELECT coalesce(json_agg(json ORDER BY key), '[]') FROM ${DOCUMENTS} doc
         WHERE "nodeId" = ids[1] AND kind = 'pack' AND key <> '*') AS descriptors
       FROM (${nodesWithSameDocumentsSql('$1', "'pack'")}) alike`,
      [nodeIds],
    );
    return new Map(
      rows.flatMap(({ ids, descriptors }) => {
        const packs = descriptors.map(({ name, version, level }) => [
          name,
          `${version} (${level})`,
        ]);
        const parts = partsOf({ packs, parameters: descriptors.flatMap(parametersOf) });
        return ids.map((id) => [id, parts] as const);
      }),
    );
  },

  async lists(sql, nodeIds) {
    const rows = await findFacts(sql, nodeIds, 'collector = ANY($2::text[])');
    return new Map(
      nodeIds.map((id) => {
        const factsOf = (wanted: string) =>
          rows.find(({ nodeId, collector }) => nodeId === id && collector === wanted)?.facts;
        const packages = pairsOf(factsOf('packages'), 'installed');
        const files = pairsOf(factsOf('configuration_files'), 'files');
        return [id, partsOf({ packages, files })];
      }),
    );
  },

  async facts(sql, nodeIds) {
    const rows = await findFacts(sql, nodeIds, 'collector <> ALL($2::text[])');
    return new Map(
      nodeIds.map((id) => {
        const own = rows.filter(({ nodeId }) => nodeId === id);
        const facts = own.flatMap(({ collector, facts }) => flatFacts(collector, facts));
        return [id, partsOf({ facts })];
      }),
    );
  },
};

/** Collectors whose facts are lists, stored as separate parts. */
const LISTING: readonly string[] = ['packages', 'configuration_files'];

interface FactsFound {
  readonly nodeId: string;
  readonly collector: string;
  readonly facts: unknown;
}

async function findFacts(sql: Sql, nodeIds: readonly string[], which: string) {
  const { rows } = await sql.query<FactsFound>(
    `SELECT "nodeId", collector, facts FROM "NodeCollector"
     WHERE "nodeId" = ANY($1::text[]) AND facts IS NOT NULL AND ${which} ORDER BY collector`,
    [nodeIds, LISTING],
  );
  return rows;
}

interface NodeFound {
  readonly id: string;
  readonly zone: string;
  readonly addresses: readonly string[];
  readonly memberOf: readonly string[];
  readonly memberships: unknown;
}

interface Keyed {
  readonly nodeId: string;
  readonly key: string;
  readonly text: string;
}

function byNode(
  nodeIds: readonly string[],
  part: SnapshotPart,
  rows: readonly Keyed[],
): PartsOfNodes {
  const found = new Map<string, [string, string][]>(nodeIds.map((id) => [id, []]));
  for (const { nodeId, key, text } of rows) found.get(nodeId)?.push([key, text]);
  return new Map([...found].map(([id, entries]) => [id, partsOf({ [part]: entries })]));
}

function partsOf(
  parts: Partial<Record<SnapshotPart, readonly (readonly (string | null | undefined)[])[]>>,
): Parts {
  return new Map(
    Object.entries(parts).map(([part, entries]) => {
      return [part as SnapshotPart, bounded(entries)];
    }),
  );
}

/** Drops empty entries and limits the size of a snapshot. */
function bounded(entries: readonly (readonly (string | null | undefined)[])[]): SnapshotEntries {
  const kept = new Map<string, string>();
  let characters = 0;
  for (const [key, text] of entries) {
    if (!key || !text) continue;
    const [shortKey, shortText] = [key.slice(0, TEXT_LENGTH), text.slice(0, TEXT_LENGTH)];
    characters += shortKey.length + shortText.length;
    if (characters > PART_LENGTH) break;
    kept.set(shortKey, shortText);
  }
  return kept;
}

/** The reasons for each group membership, such as `detected by linux.os`. */
function groupReasons(memberships: unknown): ReadonlyMap<string, string> {
  const reasons = new Map<string, string>();
  if (!Array.isArray(memberships)) return reasons;
  for (const { group, source, detector } of memberships) {
    const reason = detector ? `${source} by ${detector}` : String(source);
    const before = reasons.get(group);
    reasons.set(group, before === undefined ? reason : `${before}, ${reason}`);
  }
  return reasons;
}

/** `linux.disk_warning`: `90 (global, over core 85)`. */
function parametersOf({ name: pack, parameters }: PackDescriptor): [string, string][] {
  return parameters.map(({ name, value, level, hides, isSecret }) => {
    const over = hides.map((one) => `${one.level}${isSecret ? '' : ` ${one.value}`}`).join(', ');
    const lineage = over === '' ? level : `${level}, overrides ${over}`;
    return [`${pack}.${name}`, `${isSecret ? 'secret' : value || '""'} (${lineage})`];
  });
}

/** Splits entries such as `nginx 1.22` into name and value. */
function pairsOf(facts: unknown, fact: string): [string, string][] {
  const list = (facts as Record<string, unknown> | null | undefined)?.[fact];
  if (!Array.isArray(list)) return [];
  return list.map((one) => {
    const text = String(one);
    const end = text.lastIndexOf(' ');
    return end < 0 ? [text, '-'] : [text.slice(0, end), text.slice(end + 1)];
  });
}

const DEPTH_MAX = 8;

/**
 * Flattens facts to strings by path, such as `system.os.name` = `linux`. A list becomes one string
 * in its original order.
 * @param place the path of the root
 */
function flatFacts(place: string, facts: unknown, depth = 0): [string, string][] {
  if (typeof facts !== 'object' || facts === null || Array.isArray(facts) || depth === DEPTH_MAX) {
    const text = typeof facts === 'string' ? facts : JSON.stringify(facts);
    return [[place, text === '' ? '""' : text]];
  }
  return Object.entries(facts).flatMap(([key, inner]) =>
    flatFacts(`${place}.${key}`, inner, depth + 1),
  );
}

/** One stamp per source, which changes whenever the source does. */
export interface Stamps extends Readonly<Record<SnapshotSource, string>> {
  readonly id: string;
}

/**
 * Detects changes without reading the data, which is a hundred times larger.
 * @param after the last ID of the previous batch; empty for the first
 */
export async function findStamps(
  sql: Sql,
  after: string,
  limit: number,
): Promise<readonly Stamps[]> {
  const { rows } = await sql.query<Stamps>(
    `SELECT node.id, md5(ROW(${NODE_COLUMNS})::text) AS node,
       ${stampOf(`one."check" || one.state`, '"NodeCheck" one WHERE one."nodeId" = node.id AND applies')} AS checks,
       ${stampOf(`one.rules || one.rule || one.state`, '"NodeRule" one WHERE one."nodeId" = node.id')} AS rules,
       ${stampOf(`one.key || one.epoch || one.sequence`, `${DOCUMENTS} one WHERE one."nodeId" = node.id AND one.kind = 'pack'`)} AS packs,
       ${stampOf(FACTS, `${OF_NODE} AND one.collector = ANY($3::text[])`)} AS lists,
       ${stampOf(FACTS, `${OF_NODE} AND one.collector <> ALL($3::text[])`)} AS facts
     FROM (SELECT * FROM "Node" WHERE id > $1 ORDER BY id LIMIT $2) node ORDER BY node.id`,
    [after, limit, LISTING],
  );
  return rows;
}

const NODE_COLUMNS = `node.name, node.zone, node.os, node.kernel, node.architecture, node.addresses,
  node."agentVersion", node.admission, node."memberOf", node.memberships`;

const stampOf = (text: string, from: string) =>
  `(SELECT coalesce(md5(string_agg(${text}, ' ' ORDER BY ${text})), '') FROM ${from})`;

const FACTS = `one.collector || one."factsEpoch" || one."factsSequence"`;
const OF_NODE = '"NodeCollector" one WHERE one."nodeId" = node.id';

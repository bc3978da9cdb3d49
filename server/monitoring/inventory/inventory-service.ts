import { chunked } from '@/common/base/chunked';
import {
  GAP_REASONS,
  type GapReason,
  type Inventory,
  type InventoryKind,
  type InventoryQuery,
} from '@/common/fleet/inventory';
import { INVENTORY_NODES_MAX } from '@/common/fleet/inventory-text';
import { readVersionSearch, searchProblem } from '@/common/fleet/version-search';
import type { Database } from '@/server/db/database';
import {
  findFailingNodeIds,
  findInventoryNodes,
  findSharedFacts,
  type InventoryNode,
} from './inventory-queries';
import { INVENTORY_SOURCES, type InventoryItem, type NodeItems } from './inventory-sources';
import { keyOf, type Selection, selectByText, selectByVersion } from './select-items';

export interface InventoryDeps {
  readonly database: Database;
  /** The certificates that monitors observe. */
  readonly monitorCertificates: () => Promise<readonly InventoryItem[]>;
}

type Row = InventoryItem & { readonly nodeIds: string[] };
type Reported = NodeItems & { readonly nodeIds: readonly string[] };

const MISSING_NAMES_MAX = 100;
/** Other queries get their turn between batches. */
const NODES_PER_BATCH = 50;

const collator = new Intl.Collator('en', { numeric: true });

/** Packages, pending updates, listening ports or certificates, as they were last reported. */
export async function listInventory(
  deps: InventoryDeps,
  asked: InventoryQuery,
): Promise<Inventory> {
  const { kind, query, group, limit } = asked;
  const nodes = await findInventoryNodes(deps.database, group);
  const text = query.trim().toLowerCase();
  const search = kind === 'packages' ? readVersionSearch(query) : undefined;
  const { rows, outcomes, installedOn, truncated } = await collect(
    readItems(deps, asked, nodes.slice(0, INVENTORY_NODES_MAX)),
    (reported) => (search ? selectByVersion(reported, search) : selectByText(reported, text)),
  );
  const unreported = await unreportedOutcome(deps, kind);
  const outcomeOf = ({ id }: InventoryNode, at: number) =>
    outcomes.get(id) ?? (at < INVENTORY_NODES_MAX ? unreported(id) : 'node-limit');
  const byOutcome = Map.groupBy(nodes, outcomeOf);
  const missing = nodes.filter((node, at) => outcomeOf(node, at) !== 'searched');
  const problem = search || rows.length > 0 ? undefined : searchProblem(kind, query);
  return {
    rows: rows
      .sort(orderOf(kind, text))
      .slice(0, limit)
      .map(({ isFailing: _, ...row }) => row),
    total: rows.length,
    nodeNames: namesOf(byOutcome.get('searched') ?? []),
    missing: missing.length,
    missingNames: namesOf(missing.slice(0, MISSING_NAMES_MAX)),
    gaps: GAP_REASONS.flatMap((reason) => {
      const own = byOutcome.get(reason);
      return own
        ? { reason, count: own.length, names: namesOf(own.slice(0, MISSING_NAMES_MAX)) }
        : [];
    }),
    truncated,
    ...(search && { comparison: { ...search, installedOn } }),
    ...(problem && { problem }),
  };
}

/** Most nodes have no certificate and report nothing, so only a failed collector is a gap. */
async function unreportedOutcome(
  { database }: InventoryDeps,
  kind: InventoryKind,
): Promise<(nodeId: string) => GapReason | 'searched'> {
  if (kind !== 'certificates') return () => 'no-data';
  const collectors = INVENTORY_SOURCES[kind].map(([collector]) => collector);
  const failing = await findFailingNodeIds(database, collectors);
  return (nodeId) => (failing.has(nodeId) ? 'no-data' : 'searched');
}

/** Groups the selected items, and records for each reporting node whether it was searched. */
async function collect(
  reports: AsyncIterable<Reported>,
  select: (reported: NodeItems) => Selection | GapReason,
) {
  const rows = new Map<string, Row>();
  const outcomes = new Map<string, GapReason | 'searched'>();
  let [installedOn, truncated] = [0, 0];
  for await (const { nodeIds, ...reported } of reports) {
    const selected = select(reported);
    const isGap = typeof selected === 'string';
    for (const id of nodeIds) outcomes.set(id, isGap ? selected : 'searched');
    truncated += Number(reported.isTruncated) * nodeIds.length;
    if (isGap) continue;
    if (selected.isInstalled) installedOn += nodeIds.length;
    for (const item of selected.items) addNodes(rows, item, nodeIds);
  }
  return { rows: [...rows.values()], outcomes, installedOn, truncated };
}

function addNodes(rows: Map<string, Row>, item: InventoryItem, nodeIds: readonly string[]): void {
  const key = `${keyOf(item)} ${item.monitor ?? ''}`;
  const row = rows.get(key) ?? { ...item, nodeIds: [] };
  row.nodeIds.push(...nodeIds);
  rows.set(key, row);
}

function orderOf(kind: InventoryKind, text: string): (a: Row, b: Row) => number {
  const rank = ({ name, note, expiresMs, isFailing }: Row): number => {
    if (kind === 'certificates') return expiresMs ?? (isFailing ? 0 : Number.MAX_SAFE_INTEGER);
    return name.toLowerCase() === text || note === 'security' ? 0 : 1;
  };
  return (a, b) =>
    rank(a) - rank(b) || collator.compare(a.name, b.name) || collator.compare(a.detail, b.detail);
}

function namesOf(nodes: readonly InventoryNode[]): Record<string, string> {
  return Object.fromEntries(nodes.map(({ id, name }) => [id, name]));
}

async function* readItems(
  { database, monitorCertificates }: InventoryDeps,
  { kind, group }: InventoryQuery,
  nodes: readonly InventoryNode[],
): AsyncGenerator<Reported> {
  // A monitor belongs to no group.
  if (kind === 'certificates' && group.trim() === '')
    yield { items: await monitorCertificates(), isTruncated: false, nodeIds: [] };
  const batches = chunked(
    nodes.map(({ id }) => id),
    NODES_PER_BATCH,
  );
  for (const [collector, schema] of INVENTORY_SOURCES[kind]) {
    for (const ids of batches) {
      const shared = await findSharedFacts(database, collector, ids);
      yield* shared.flatMap(({ nodeIds, facts }) => {
        const { data } = schema.safeParse(JSON.parse(facts));
        return data ? { ...data, nodeIds } : [];
      });
    }
  }
}

import { z } from 'zod';
import type {
  Inventory,
  InventoryKind,
  InventoryQuery,
  InventoryRow,
} from '@/common/fleet/inventory';
import type { Database } from '@/server/db/database';
import { findInventoryNodes, findSharedFacts } from './inventory-queries';

type Item = Omit<InventoryRow, 'nodeIds'>;

interface NodeItems {
  readonly items: readonly Item[];
  readonly isTruncated: boolean;
}

const NODES_MAX = 2_000;
const MISSING_NAMES_MAX = 100;
/** Other queries get their turn between batches. */
const NODES_PER_BATCH = 50;

/** Agents of version 0.1.0 cut packages and updates at these sizes without reporting it. */
const PACKAGES_LENGTH_NEAR_LIMIT = 47_800;
const UPDATES_MAX = 50;
const PORTS_MAX = 256;

const packages = z
  .object({ installed: z.array(z.string()), truncated: z.boolean().optional() })
  .transform(({ installed, truncated }) => ({
    items: installed.map((line) => {
      const [name = '', detail = ''] = line.split(' ');
      return { name, detail, note: '' };
    }),
    isTruncated:
      truncated ??
      installed.reduce((length, line) => length + line.length + 3, 0) > PACKAGES_LENGTH_NEAR_LIMIT,
  }));

const update = z.object({
  name: z.string(),
  installed: z.string().nullish(),
  candidate: z.string().nullish(),
  security: z.boolean().nullish(),
});

const updates = z
  .object({ updates: z.array(update), truncated: z.boolean().optional() })
  .transform((facts) => ({
    items: facts.updates.map(({ name, installed, candidate, security }) => ({
      name,
      detail: [installed, candidate].filter(Boolean).join(' → '),
      note: security ? 'security' : '',
    })),
    isTruncated: facts.truncated ?? facts.updates.length >= UPDATES_MAX,
  }));

const sockets = z.array(
  z.object({ address: z.string(), port: z.number(), process: z.string().nullable() }),
);

const ports = z
  .object({ details: z.object({ tcp: sockets, udp: sockets }) })
  .transform(({ details }) => ({
    items: Object.entries(details).flatMap(([protocol, list]) =>
      list.map(({ address, port, process }) => ({
        name: `${port}/${protocol}`,
        detail: process ?? '',
        note: address,
      })),
    ),
    isTruncated: Math.max(details.tcp.length, details.udp.length) >= PORTS_MAX,
  }));

const SOURCES: Readonly<
  Record<InventoryKind, readonly [collector: string, schema: z.ZodType<NodeItems>]>
> = {
  packages: ['packages', packages],
  updates: ['package_updates', updates],
  ports: ['openports', ports],
};

const collator = new Intl.Collator('en', { numeric: true });

/** Packages, pending updates or listening ports across the fleet, from the last reported facts. */
export async function listInventory(
  database: Database,
  { kind, query, group, limit }: InventoryQuery,
): Promise<Inventory> {
  const nodes = await findInventoryNodes(database, group);
  const wanted = query.trim().toLowerCase();
  const rows = new Map<string, Item & { readonly nodeIds: string[] }>();
  const searched = new Set<string>();
  let truncated = 0;
  for await (const { nodeIds, items, isTruncated } of readItems(
    database,
    kind,
    nodes.map(({ id }) => id),
  )) {
    for (const id of nodeIds) searched.add(id);
    if (isTruncated) truncated += nodeIds.length;
    for (const item of items) {
      const key = `${item.name} ${item.detail} ${item.note}`;
      if (!key.toLowerCase().includes(wanted)) continue;
      const row = rows.get(key) ?? { ...item, nodeIds: [] };
      row.nodeIds.push(...nodeIds);
      rows.set(key, row);
    }
  }
  const rank = ({ name, note }: Item) =>
    name.toLowerCase() === wanted || note === 'security' ? 0 : 1;
  const sorted = [...rows.values()].sort(
    (a, b) =>
      rank(a) - rank(b) || collator.compare(a.name, b.name) || collator.compare(a.detail, b.detail),
  );
  return {
    rows: sorted.slice(0, limit),
    total: rows.size,
    nodeNames: Object.fromEntries(
      nodes.filter(({ id }) => searched.has(id)).map(({ id, name }) => [id, name]),
    ),
    missing: nodes.length - searched.size,
    missingNames: Object.fromEntries(
      nodes
        .filter(({ id }) => !searched.has(id))
        .slice(0, MISSING_NAMES_MAX)
        .map(({ id, name }) => [id, name]),
    ),
    truncated,
  };
}

async function* readItems(
  database: Database,
  kind: InventoryKind,
  ids: readonly string[],
): AsyncGenerator<NodeItems & { readonly nodeIds: readonly string[] }> {
  const [collector, schema] = SOURCES[kind];
  for (let from = 0; from < Math.min(ids.length, NODES_MAX); from += NODES_PER_BATCH) {
    for (const { nodeIds, facts } of await findSharedFacts(
      database,
      collector,
      ids.slice(from, from + NODES_PER_BATCH),
    )) {
      const parsed = schema.safeParse(JSON.parse(facts));
      if (parsed.success) yield { ...parsed.data, nodeIds };
    }
  }
}

import { join } from 'node:path';
import type { MemberState } from '@/common/fleet/member';
import { nodeIdOf } from '@/common/node/node-id';
import { systemClock } from '@/common/node/system-clock';
import type { Database } from '@/server/db/database';
import { openDatabase } from '@/server/db/open-database';
import { quietLog } from '../../support/test-database';

/** A cluster as its agents would report it. */
export interface SeededCluster {
  readonly nodes: number;
  readonly zones: readonly string[];
  /** Numbers of unreachable and of unreporting nodes in the last zone. */
  readonly dead: number;
  readonly silent: number;
  /** Whether half of the first zone considers two other members dead. */
  readonly isCut?: boolean;
}

/** The server resets a report time that is more than ten minutes ahead. */
const AHEAD_MS = 590_000;

interface SeededNode {
  readonly id: string;
  readonly name: string;
  readonly zone: string;
  readonly index: number;
  readonly state: MemberState;
  readonly reports: boolean;
}

/** Seeds the database of a stopped server. Reporting nodes stay live for ten minutes. */
export async function seedCluster(data: string, wanted: SeededCluster): Promise<void> {
  const directory = join(data, 'server/pg');
  const database = await openDatabase({
    ...{ directory, clock: systemClock, log: quietLog, onProgress: () => undefined },
    onFatal(error) {
      throw error;
    },
  });
  try {
    const nodes = Array.from({ length: wanted.nodes }, (_, index) => seededNode(wanted, index));
    for (const node of nodes) await addNode(database, node);
    for (const node of nodes) await addDocuments(database, node, nodes, wanted);
  } finally {
    await database.close();
  }
}

function seededNode({ nodes, zones, dead, silent }: SeededCluster, index: number): SeededNode {
  const zone = zones[index % zones.length] ?? 'default';
  const name = `${['web', 'db', 'cache', 'queue', 'edge'][index % 5]}-${zone}-${index}`;
  const key = new Uint8Array(32);
  key.set(Buffer.from(name));
  const isDead = index >= nodes - dead;
  return {
    ...{ id: nodeIdOf(key), name, zone, index, state: isDead ? 'dead' : 'alive' },
    reports: !isDead && index < nodes - dead - silent,
  };
}

async function addNode(
  database: Database,
  { id, name, reports, state }: SeededNode,
): Promise<void> {
  const lastReportMs = Date.now() + (reports ? AHEAD_MS : -60_000);
  const isDown = state === 'dead';
  await database.query(
    `INSERT INTO "Node" (id, "publicKey", hostname, name, "agentVersion", "lastReportAt",
       "peerState", "peerConfirmedAt", groups, "memberOf")
     VALUES ($1, $2, $3, $3, '0.1.0', $4, $5, $6, '{linux}', '{linux}')`,
    [
      id,
      new Uint8Array(Buffer.from(name.padEnd(32))),
      name,
      new Date(lastReportMs),
      isDown ? 'dead' : '',
      isDown ? new Date(lastReportMs + 2_000) : null,
    ],
  );
}

async function addDocuments(
  database: Database,
  node: SeededNode,
  nodes: readonly SeededNode[],
  { isCut = false, zones }: SeededCluster,
): Promise<void> {
  const peers = nodes.filter((one) => one.zone === node.zone && one.id !== node.id);
  const inFirst = zones[0] === node.zone;
  const seesOther = isCut && inFirst && Math.floor(node.index / zones.length) % 2 === 1;
  // Equally many peers see them alive, so the server considers them alive.
  const lost = seesOther ? peers.filter(({ index }) => [0, 2 * zones.length].includes(index)) : [];
  const gone = [...peers.filter(({ state }) => state === 'dead'), ...lost];
  const near = peers.filter((one) => !gone.includes(one)).slice(0, 64);
  const atMs = Date.now() - 45_000;
  const membership = {
    ...{ gossip: 'on', zone: node.zone, isRelay: node.index < 2 * zones.length, incarnation: 4 },
    addresses: [`192.0.2.${node.index % 250}:6768`],
    digest: `${seesOther ? 'b' : 'a'}${zones.indexOf(node.zone)}`,
    counts: { alive: peers.length + 1 - gone.length, suspect: 0, dead: gone.length, left: 0 },
    states: { suspect: [], dead: gone.map(({ id }) => id), left: [] },
    gone: gone.slice(0, 8).map(({ id, name, zone }) => ({
      ...{ id, name, zone, state: 'dead', sinceMs: atMs, incarnation: 3 },
      accusations: near.slice(0, 2).map((by) => ({
        ...{ subject: id, incarnation: 3, accuser: by.id, atMs, failure: 'no-answer' },
        helpers: near.slice(2, 4).map((helper) => helper.id),
      })),
    })),
  };
  const ms = Object.fromEntries(
    near.map(({ id, index }) => [id, 0.2 + ((node.index * 7 + index * 13) % 50) / 20]),
  );
  for (const [kind, json] of Object.entries({ membership, 'round-trips': { ms } })) {
    await database.query(
      `INSERT INTO "NodeDocument" ("nodeId", kind, key, json, at, epoch, sequence)
       VALUES ($1, $2, '', $3::jsonb, now(), 'run', 1)`,
      [node.id, kind, JSON.stringify(json)],
    );
  }
}

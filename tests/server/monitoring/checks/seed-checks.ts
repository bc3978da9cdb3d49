import { rankOf } from '@/common/base/check-counts';
import type { CheckState } from '@/common/base/check-state';
import type { PackDescriptor } from '@/common/base/pack-descriptor';
import type { CheckDescriptor } from '@/common/monitoring/check-status';
import type { Database } from '@/server/db/database';
import { refreshCheckCounts } from '@/server/monitoring/checks/check-status-store';

/** Overrides for a test check. Defaults are those of an OK check. */
export interface TestCheck {
  readonly nodeId: string;
  readonly check: string;
  readonly state?: CheckState;
  readonly sinceMs?: number;
  readonly applies?: boolean;
  readonly output?: string;
  readonly explanation?: object;
}

/** Stores checks as ingest would. */
export async function addChecks(database: Database, checks: readonly TestCheck[]): Promise<void> {
  await database.prisma.nodeCheck.createMany({
    data: checks.map(({ nodeId, check, state = 'ok', sinceMs = 0, applies = true, ...rest }) => ({
      nodeId,
      check,
      pack: check.split('.', 1)[0] ?? '',
      state,
      rank: rankOf(state),
      since: new Date(sinceMs),
      applies,
      reason: applies ? '' : 'not for this machine',
      output: rest.output ?? '',
      isFlapping: false,
      changePercent: 0,
      epoch: 'run',
      sequence: 1n,
      ...(rest.explanation === undefined ? {} : { explanation: rest.explanation }),
    })),
  });
  await refreshCheckCounts(database, [...new Set(checks.map(({ nodeId }) => nodeId))]);
}

export async function addDocument(
  database: Database,
  nodeId: string,
  kind: 'check' | 'pack',
  card: CheckDescriptor | PackDescriptor,
): Promise<void> {
  const key = 'id' in card ? card.id : card.name;
  const json = structuredClone(card) as object;
  const place = { at: new Date(0), epoch: 'run', sequence: 1n };
  await database.prisma.nodeDocument.create({ data: { nodeId, kind, key, json, ...place } });
}

export function cardOf(id: string, change: Partial<CheckDescriptor> = {}): CheckDescriptor {
  const [pack = '', name = ''] = id.split('.');
  return {
    id,
    name,
    pack,
    level: 'core',
    path: `/packs/${pack}/checks/${name}.yaml`,
    hides: [],
    summary: `The check ${name}`,
    way: 'evaluated',
    group: '',
    expressions: [
      { key: 'critical_if', text: '{{collector.memory.used}} > {{parameters.memory_critical}}' },
    ],
    command: [],
    intervalMs: 30_000,
    attempts: 3,
    forMs: 0,
    retryMs: null,
    delay: null,
    expectEveryMs: null,
    ...change,
  };
}

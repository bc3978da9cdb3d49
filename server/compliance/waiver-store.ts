import type { Waiver } from '@/common/compliance/compliance-view';
import { WAIVERS_MAX } from '@/common/compliance/waiver';
import type { NodeWaiver } from '@/common/protocol/enforcement-config';
import type { Sql, SqlValue } from '@/server/db/database';

type Row = Omit<Waiver, 'createdMs' | 'expiresMs'> & {
  readonly createdAt: Date;
  readonly expiresAt: Date;
};

/**
 * Active waivers by end time.
 * @param rules restricts the result to one rule file
 */
export function findWaivers(sql: Sql, nowMs: number, rules?: string): Promise<Waiver[]> {
  const condition = '"endedAt" IS NULL AND ($2::text IS NULL OR waiver.rules = $2)';
  return selectWaivers(sql, condition, [new Date(nowMs), rules ?? null]);
}

/** The waivers that were active at a past time, by end time. */
export function findWaiversAt(sql: Sql, atMs: number): Promise<Waiver[]> {
  const condition = 'waiver."createdAt" <= $1 AND ("endedAt" IS NULL OR "endedAt" > $1)';
  return selectWaivers(sql, condition, [new Date(atMs)]);
}

/** @param values the first is the time at which they have not expired */
async function selectWaivers(sql: Sql, condition: string, values: SqlValue[]): Promise<Waiver[]> {
  const { rows } = await sql.query<Row>(
    `SELECT waiver.id, waiver.rules, waiver.rule, waiver."nodeId", waiver."group", waiver.reason, waiver.owner,
       waiver."createdBy", waiver."createdAt", waiver."expiresAt",
       coalesce(node.name, waiver."nodeId") AS "nodeName"
     FROM "RuleWaiver" waiver LEFT JOIN "Node" node ON node.id = waiver."nodeId"
     WHERE waiver."expiresAt" > $1 AND ${condition} ORDER BY waiver."expiresAt", waiver.id`,
    values,
  );
  return rows.map(({ createdAt, expiresAt, ...row }) => {
    return { ...row, createdMs: createdAt.getTime(), expiresMs: expiresAt.getTime() };
  });
}

/**
 * Active waivers by node, in the agent's format. Fleet and group waivers are under `''`.
 * @param only excludes other nodes
 */
export async function findNodeWaivers(
  sql: Sql,
  nowMs: number,
  only?: string,
): Promise<ReadonlyMap<string, readonly NodeWaiver[]>> {
  const { rows } = await sql.query<Pick<Row, 'nodeId' | 'rules' | 'rule' | 'group' | 'expiresAt'>>(
    `SELECT "nodeId", rules, rule, "group", "expiresAt" FROM "RuleWaiver"
     WHERE "endedAt" IS NULL AND "expiresAt" > $1 AND ($2::text IS NULL OR "nodeId" IN ('', $2))
     ORDER BY "createdAt", id`,
    [new Date(nowMs), only ?? null],
  );
  const byNode = new Map<string, NodeWaiver[]>();
  for (const { nodeId, expiresAt, ...waiver } of rows) {
    const known = byNode.get(nodeId) ?? [];
    if (known.length < WAIVERS_MAX) known.push({ ...waiver, expiresMs: expiresAt.getTime() });
    byNode.set(nodeId, known);
  }
  return byNode;
}

export async function addWaiver(sql: Sql, waiver: Omit<Waiver, 'nodeName'>): Promise<void> {
  const { id, rules, rule, nodeId, group, reason, owner, createdBy } = waiver;
  const times = { createdAt: new Date(waiver.createdMs), expiresAt: new Date(waiver.expiresMs) };
  await sql.prisma.ruleWaiver.create({
    data: { id, rules, rule, nodeId, group, reason, owner, createdBy, ...times },
  });
}

/** @returns the waived rule; `undefined` if the waiver is no longer active */
export async function endWaiver(
  sql: Sql,
  id: string,
  nowMs: number,
): Promise<Pick<Waiver, 'rules' | 'rule'> | undefined> {
  const [waiver] = await sql.prisma.ruleWaiver.updateManyAndReturn({
    where: { id, endedAt: null, expiresAt: { gt: new Date(nowMs) } },
    data: { endedAt: new Date(nowMs) },
    select: { rules: true, rule: true },
  });
  return waiver;
}

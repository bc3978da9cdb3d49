import type { Admission } from '@/common/fleet/node';
import { newPublicKey, type TestServer } from '../../../support/test-server';

/** Overrides for a test node. Defaults are those of a newly enrolled node. */
export interface TestNode {
  readonly id: string;
  readonly hostname?: string;
  readonly name?: string;
  readonly os?: string;
  readonly groups?: readonly string[];
  /** Detected groups, in addition to the assigned ones. */
  readonly detected?: readonly string[];
  readonly agentVersion?: string;
  /** Age of the last report; none for a node that never reported. */
  readonly ageMs?: number;
  /** Time since it was admitted or blocked. Default: just now. */
  readonly admittedMs?: number;
  readonly admission?: Admission;
  readonly cpuPercent?: number;
  readonly memoryPercent?: number;
  readonly diskPercent?: number;
  readonly load1?: number;
  readonly collectorsFailing?: number;
}

export async function addNodes(
  { database }: TestServer,
  nodes: readonly TestNode[],
  nowMs: number,
): Promise<void> {
  await database.prisma.node.createMany({
    data: nodes.map(({ ageMs, admittedMs = 0, groups = [], detected = [], ...node }) => {
      const hostname = node.hostname ?? node.id;
      const name = node.name ?? hostname;
      const seen = ageMs === undefined ? {} : { lastReportAt: new Date(nowMs - ageMs) };
      const admissionAt = new Date(nowMs - admittedMs);
      const publicKey = newPublicKey();
      const inGroups = { groups: [...groups], memberOf: [...groups, ...detected].sort() };
      return { ...node, ...seen, hostname, name, ...inGroups, publicKey, admissionAt };
    }),
  });
}

import type { WaitingNode, WaitingNodes } from '@/common/fleet/enrolment';
import type { Database } from '@/server/db/database';
import type { NodeModel } from '@/server/db/generated/models';
import { duplicateIdentitiesOf, duplicateView } from '@/server/fleet/nodes/duplicate-identities';

const SHOWN_MAX = 500;

/** Nodes awaiting approval, oldest first. */
export async function waitingNodes({ prisma }: Database): Promise<WaitingNodes> {
  const nodes = await prisma.node.findMany({
    where: { admission: { in: ['pending', 'quarantined'] } },
    orderBy: [{ admissionAt: 'asc' }, { id: 'asc' }],
    take: SHOWN_MAX,
  });
  const tokenIds = nodes.map(({ enrolmentTokenId }) => enrolmentTokenId);
  const machineIds = nodes.map(({ machineId }) => machineId).filter((id) => id !== '');
  const [tokens, twins] = await Promise.all([
    prisma.enrolmentToken.findMany({ where: { id: { in: tokenIds } } }),
    prisma.node.findMany({ where: { machineId: { in: machineIds }, admission: 'active' } }),
  ]);
  const notes = new Map(tokens.map(({ id, note }) => [id, note]));
  const byMachine = new Map(twins.map((duplicate) => [duplicate.machineId, duplicate]));
  const view = (node: NodeModel): WaitingNode => {
    const duplicate = byMachine.get(node.machineId);
    return {
      nodeId: node.id,
      name: node.name,
      hostname: node.hostname,
      address: node.lastAddress,
      machineId: node.machineId,
      bootId: node.bootId,
      facts: factsOf(node),
      tokenNote: notes.get(node.enrolmentTokenId) ?? '',
      sinceMs: node.admissionAt.getTime(),
      reason: node.admissionReason,
      claimants: duplicateIdentitiesOf(node.claimants).map(duplicateView),
      sameMachine: duplicate === undefined ? null : { nodeId: duplicate.id, name: duplicate.name },
    };
  };
  const of = (admission: string) => nodes.filter((node) => node.admission === admission).map(view);
  return { pending: of('pending'), quarantined: of('quarantined') };
}

/** The column is JSON that was checked when it was written. */
function factsOf({ enrolmentFacts }: NodeModel): Readonly<Record<string, unknown>> {
  const isObject = typeof enrolmentFacts === 'object' && enrolmentFacts !== null;
  return isObject && !Array.isArray(enrolmentFacts) ? enrolmentFacts : {};
}

import type { ReactElement } from 'react';
import { LazyDisclosure } from '@/app/_components/ui/lazy-disclosure';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { findAgentNode } from '../find-node';
import { NodeCluster } from './_components/cluster/node-cluster';
import { NodeModules } from './_components/cluster/node-modules';
import { CollectorTable } from './_components/collectors/collector-table';
import { ConfigView } from './_components/config/config-view';
import { FactTree } from './_components/facts/fact-tree';

export const metadata = { title: 'Agent' };

/** The agent's problems. Its other details are folded, except the one that `part` names. */
export default async function AgentPage({
  params,
  searchParams,
}: PageProps<'/nodes/[nodeId]/agent'>): Promise<ReactElement> {
  const [{ nodeId: name }, { part }] = await Promise.all([params, searchParams]);
  const user = await requireUser(`/nodes/${name}/agent`);
  const node = await findAgentNode(name);
  const nodeId = node.id;
  const api = await serverApi();
  const [collectors, configuration, evidence] = await Promise.all([
    api.collectors.list({ nodeId }),
    api.configuration.onNode({ nodeId }),
    api.membership.evidence({ nodeId }),
  ]);
  const hasPackErrors = configuration.faults.length + configuration.deploymentProblems.length > 0;
  return (
    <>
      <CollectorTable
        nodeId={nodeId}
        first={collectors}
        mayRun={user.role !== 'viewer'}
        isUnfolded={part === 'collectors'}
      />
      <LazyDisclosure
        summary="Configuration"
        note="groups, packs and parameters"
        open={part === 'config' || hasPackErrors}
      >
        <ConfigView node={node} first={configuration} />
      </LazyDisclosure>
      <LazyDisclosure summary="Facts" note="what the collectors found" open={part === 'facts'}>
        <FactTree nodeId={nodeId} first={collectors} />
      </LazyDisclosure>
      <LazyDisclosure
        summary="Cluster membership"
        note="peers and modules"
        open={part === 'cluster'}
      >
        <NodeCluster first={evidence} />
        <NodeModules nodeId={nodeId} />
      </LazyDisclosure>
    </>
  );
}

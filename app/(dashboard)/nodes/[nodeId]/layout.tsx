import type { ReactNode } from 'react';
import { requireUser } from '@/app/_lib/current-user';
import { DeviceHeader } from './_components/lazy-device';
import { NodeHeader } from './_components/node-header';
import { NodeTabs } from './_components/node-tabs';
import { findNode, lookUpDevice, lookUpNode } from './find-node';

interface NodeLayoutProps {
  readonly params: Promise<{ nodeId: string }>;
  readonly children: ReactNode;
}

export async function generateMetadata({ params }: NodeLayoutProps) {
  const { nodeId } = await params;
  await requireUser(`/nodes/${nodeId}`);
  const name = (await lookUpNode(nodeId))?.name ?? 'Node not found';
  return { title: { default: name, template: `%s · ${name} · OpsBro` } };
}

/** Node header and status, shared by all tabs. */
export default async function NodeLayout({ params, children }: NodeLayoutProps) {
  const { nodeId } = await params;
  const user = await requireUser(`/nodes/${nodeId}`);
  const node = await findNode(nodeId);
  const device = await lookUpDevice(nodeId);
  const [mayEdit, isAdmin] = [user.role !== 'viewer', user.role === 'admin'];
  return (
    <>
      {device === undefined ? (
        <NodeHeader first={node} mayEdit={mayEdit} mayDecide={isAdmin} />
      ) : (
        <DeviceHeader firstNode={node} first={device} mayEdit={mayEdit} mayManage={isAdmin} />
      )}
      <NodeTabs nodeId={node.id} isDevice={device !== undefined} />
      {children}
    </>
  );
}

import 'server-only';
import { notFound, redirect } from 'next/navigation';
import { cache } from 'react';
import { isMissing } from '@/app/_lib/is-missing';
import { serverApi } from '@/app/_lib/server-api';
import { AppError } from '@/common/base/errors';
import { AMBIGUOUS_NODE } from '@/common/base/node-ref';
import type { NodeDetail } from '@/common/fleet/node';
import type { DeviceDetail } from '@/common/monitoring/devices/device';

/** Loads the node in the URL, or responds with not found. */
export async function findNode(nodeId: string): Promise<NodeDetail> {
  return (await lookUpNode(nodeId)) ?? notFound();
}

/** For a page that needs an agent. A device is redirected to its summary. */
export async function findAgentNode(nodeId: string): Promise<NodeDetail> {
  const node = await findNode(nodeId);
  return node.deviceState === undefined ? node : redirect(`/nodes/${node.id}`);
}

/** Takes the URL segment, which is an ID or an encoded name. Cached per request. */
export const lookUpNode = cache(async (nodeId: string): Promise<NodeDetail | undefined> => {
  const api = await serverApi();
  try {
    return await api.nodes.find({ nodeId: decodeURIComponent(nodeId) });
  } catch (error) {
    const cause = error instanceof Error ? error.cause : undefined;
    if (AppError.is(cause) && cause.reasonCode === AMBIGUOUS_NODE)
      redirect(`/nodes?${new URLSearchParams({ q: decodeURIComponent(nodeId) })}`);
    if (isMissing(error)) return undefined;
    throw error;
  }
});

/** Undefined for a node with an agent. Cached per request. */
export const lookUpDevice = cache(async (nodeId: string): Promise<DeviceDetail | undefined> => {
  const node = await lookUpNode(nodeId);
  if (node?.deviceState === undefined) return undefined;
  return (await serverApi()).devices.get({ nodeId: node.id });
});

import type { MonitorDraft } from './tool-export';

type Fields = Record<string, unknown>;

const LOOPBACK = /^(?:(?:.+\.)?localhost|127\.[\d.]+|0\.0\.0\.0|::1)$/i;
/** Names that only a container network or a search domain resolves. */
const LOCAL_NAME = /^(?:[\w-]+|.+\.(?:docker|containers)\.internal)$/;

/**
 * The other tool probed from its own host. Any node would answer for a loopback address with its
 * own services, so such a monitor must not move between nodes.
 */
export function withProbingNode(
  fields: Fields,
  { notes }: MonitorDraft,
  onlyNode: string | undefined,
): Fields {
  const host = hostOf(String(fields.proxy ?? fields.server ?? fields.target ?? ''));
  if (!LOOPBACK.test(host)) {
    if (LOCAL_NAME.test(host))
      notes.push(`Nodes may not resolve ${host}. If it is down, enter a full address.`);
    return fields;
  }
  notes.push(
    onlyNode === undefined
      ? `It is paused, because ${host} depends on the probing node. Select one under Edit, and resume it.`
      : `It is probed from ${onlyNode}, so ${host} now means that node.`,
  );
  return { ...fields, ...(onlyNode === undefined ? { paused: true } : { nodes: [onlyNode] }) };
}

function hostOf(address: string): string {
  const [authority = ''] = address.replace(/^\w+:\/\//, '').split(/[/?#]/);
  const [, bracketed, named] = /^\[(.*)\]|^([^:]*):\d+$/.exec(authority) ?? [];
  return bracketed ?? named ?? authority;
}

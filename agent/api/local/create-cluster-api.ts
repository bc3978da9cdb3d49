import type { Cluster } from '@/agent/cluster/cluster';
import type {
  ClusterApi,
  ClusterStatus,
  JoinResponse,
  PingResponse,
  SignedLeave,
} from '@/agent/cluster/cluster-api';
import type { Gossip } from '@/agent/cluster/gossip/gossip';
import type { Joined, Pinged } from '@/agent/cluster/gossip/membership';
import type { LiveMembership } from '@/agent/cluster/live-membership';
import { addressesOf, type Resolve } from '@/agent/cluster/resolve-seeds';
import type { KeyFiles } from '@/agent/cluster/wire';
import { zoneViews } from '@/agent/cluster/zone-views';
import { AppError, messageOf } from '@/common/base/errors';
import { MEMBER_STATES, type MemberView, zoneName } from '@/common/fleet/member';
import { hasErrno } from '@/common/node/atomic-file';

export interface ClusterApiParts {
  readonly cluster: Cluster;
  readonly nodeId: string;
  readonly keys: KeyFiles;
  readonly resolve: Resolve;
}

/** The cluster operations of the local API. */
export function createClusterApi({ cluster, nodeId, keys, resolve }: ClusterApiParts): ClusterApi {
  const gossip = () => cluster.requireGossip().gossip;
  return {
    gossipIdle: () => cluster.idle(),
    cluster: () => statusOf(cluster, nodeId),
    members: () => gossip().members(),
    member: (name) => found(gossip(), name),
    memberHistory: () => gossip().history(),
    joinMembers: async (address) => joinOne(await cluster.ready(), address, resolve),
    leaveCluster: () => cluster.leave(),
    expelMember: (name, signedLeave) =>
      expel(gossip(), cluster.zone, found(gossip(), name), signedLeave),
    async pingMember(name) {
      const { metadata } = found(gossip(), name);
      const answer = await new Promise<Pinged>((done) => gossip().ping(metadata.id, done));
      return pingAnswer(gossip().find(metadata.id) ?? found(gossip(), name), answer);
    },
    detectMembers: (timeoutMs) => cluster.requireGossip().wire.detect(timeoutMs),
    zones() {
      const { zone: own, places, membership } = cluster;
      const views = zoneViews({ own, places, members: membership?.members() ?? [], keys });
      if (cluster.status.state !== 'on' || membership === undefined) return views;
      return views.map((view) => ({ ...view, isReachable: gossip().reaches(view.name) }));
    },
    async changeZone(zone) {
      if (!zoneName.safeParse(zone).success) {
        throw new AppError('INVALID', `Invalid zone name ${JSON.stringify(zone)}.`);
      }
      await cluster.setZone(zone);
      return cluster.status;
    },
    reloadZoneKey: (zone) => cluster.keysChanged(zone),
    clusterEvents: () => gossip().events(),
    broadcastEvent: (type, payload) => gossip().sendEvent(type, payload),
  };
}

function statusOf(cluster: Cluster, id: string): ClusterStatus {
  const { membership, wire, status, zone } = cluster;
  const members = membership?.members() ?? [];
  const counts = Object.fromEntries(MEMBER_STATES.map((state) => [state, 0]));
  for (const { state } of members) counts[state] = (counts[state] ?? 0) + 1;
  return {
    ...status,
    id,
    zone,
    address: wire?.address ?? '',
    advertised: membership?.self.metadata.addresses ?? [],
    isSealed: cluster.isSealed,
    isRelay: membership?.self.metadata.isRelay ?? false,
    digest: membership?.digest() ?? '',
    members: counts as ClusterStatus['members'],
  };
}

function found(gossip: Gossip, name: string): MemberView {
  const atAddress = () =>
    gossip
      .members()
      .filter(({ metadata, state }) => state !== 'left' && metadata.addresses.includes(name));
  const member = gossip.find(name) ?? (atAddress().length === 1 ? atAddress()[0] : undefined);
  if (member !== undefined) return member;
  const same = gossip
    .members()
    .filter(({ metadata }) => metadata.name === name || metadata.hostname === name);
  throw new AppError(
    'NOT_FOUND',
    same.length === 0
      ? `Member ${name} not found. See "opsbro gossip members".`
      : `${name} is ambiguous (${same.map(({ metadata }) => metadata.id).join(' or ')}). Use the ID.`,
  );
}

async function joinOne(
  { gossip }: LiveMembership,
  seed: string,
  resolve: Resolve,
): Promise<JoinResponse> {
  let reason = `Invalid address ${seed}. Examples: 192.0.2.7, db-1.example.org:6768.`;
  for (const address of await addressesFor(seed, resolve)) {
    const answer = await new Promise<Joined>((done) => gossip.join(address, done));
    if (answer.is === 'joined') return { joined: true, members: answer.members, reason: '' };
    reason = address === seed ? answer.reason : `${answer.reason}, at ${address}`;
  }
  return { joined: false, members: 0, reason };
}

async function addressesFor(seed: string, resolve: Resolve): Promise<readonly string[]> {
  try {
    return await addressesOf(seed, resolve);
  } catch (cause) {
    const why = hasErrno(cause, 'ENOTFOUND') ? 'DNS lookup failed' : messageOf(cause);
    throw new AppError('NOT_FOUND', `Failed to resolve ${seed}: ${why}.`, { cause });
  }
}

async function expel(
  gossip: Gossip,
  zone: string,
  { metadata }: MemberView,
  signedLeave: SignedLeave,
): Promise<void> {
  const isAccepted = gossip.submit({
    kind: 'left',
    id: metadata.id,
    incarnation: signedLeave.incarnation,
    by: 'master',
    signature: new Uint8Array(Buffer.from(signedLeave.signature, 'base64')),
  });
  if (isAccepted) return confirmEviction(gossip, metadata);
  throw new AppError(
    'FORBIDDEN',
    `${metadata.name} was not removed: the request is outdated or not signed by the master key of zone ${zone}.`,
  );
}

function pingAnswer({ metadata, state, roundTripMs }: MemberView, answer: Pinged): PingResponse {
  const { id, name } = metadata;
  if (answer.is === 'alive') {
    return { id, name, state, answered: true, roundTripMs: answer.roundTripMs, reason: '' };
  }
  const answered = answer.is === 'silent' ? false : null;
  return { id, name, state, answered, roundTripMs, reason: answer.reason };
}

/** The first ping delivers the eviction. A member that responds to a later one has ignored it. */
async function confirmEviction(
  gossip: Gossip,
  { id, name }: MemberView['metadata'],
): Promise<void> {
  const responds = () => new Promise<boolean>((done) => gossip.pingEvicted(id, done));
  await responds();
  if (!(await responds()) && !(await responds())) return;
  throw new AppError(
    'CONFLICT',
    `${name} ignored the leave request and is still gossiping, although this node lists it as left. Install the public master key there with "opsbro zone key master --public KEY", or stop its agent.`,
  );
}

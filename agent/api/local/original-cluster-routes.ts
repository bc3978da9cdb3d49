import type { ZoneView } from '@/agent/cluster/cluster-api';
import { originalNode, originalState } from '@/agent/cluster/original-node';
import { AppError } from '@/common/base/errors';
import { type ClusterEvent, type MemberChange, zoneName } from '@/common/fleet/member';
import type { LocalApi } from './local-api';
import type { Route } from './route';

/** Cluster routes compatible with the original OpsBro. */
export const ORIGINAL_CLUSTER_ROUTES: readonly Route[] = [
  { method: 'GET', path: /^\/agent\/members$/, answer: originalNodes },
  {
    method: 'GET',
    path: /^\/agent\/members\/history$/,
    answer: (api) => originalHistory(api.memberHistory()),
  },
  {
    method: 'GET',
    path: /^\/agent\/join\/(.+)$/,
    answer: async (api, address) => (await api.joinMembers(address)).joined,
  },
  { method: 'GET', path: /^\/agent\/leave\/([^/]+)$/, answer: leave },
  { method: 'GET', path: /^(?:\/agent)?\/push-pull$/, answer: pull },
  {
    method: 'GET',
    path: /^\/agent\/detect$/,
    answer: async (api, _name, _body, query) =>
      (await api.detectMembers(secondsOf(query.get('timeout')) * 1_000)).map((found) => {
        const [, addr = '', port = ''] = /^\[?(.*?)\]?:(\d+)$/.exec(found.address) ?? [];
        return {
          name: found.name,
          zone: found.zone,
          addr,
          port: Number(port),
          is_proxy: found.isRelay,
        };
      }),
  },
  { method: 'PUT', path: /^\/agent\/zone$/, answer: (api, _name, body) => changeZone(api, body) },
  {
    method: 'GET',
    path: /^\/agent\/zones$/,
    answer: (api) => Object.fromEntries(api.zones().map((zone) => [zone.name, originalZone(zone)])),
  },
  {
    method: 'GET',
    path: /^\/agent\/zones-keys\/reload\/([^/]+)$/,
    answer(api, zone) {
      api.reloadZoneKey(zone);
      return null;
    },
  },
  {
    method: 'GET',
    path: /^\/agent\/query\/guess\/([^/]+)$/,
    answer: (api, name) => originalNode(api.member(name)),
  },
  { method: 'GET', path: /^\/agent\/ping\/([^/]+)$/, answer: ping },
  {
    method: 'GET',
    path: /^\/agent\/event\/([^/]+)$/,
    answer(api, type) {
      const found = api.clusterEvents().findLast((event) => event.type === type);
      return found === undefined ? null : originalEvent(found);
    },
  },
  {
    method: 'POST',
    path: /^\/agent\/event$/,
    answer(api, _name, body) {
      const type = new URLSearchParams(body).get('event_type');
      if (type === null) throw new AppError('INVALID', 'Expected a form with event_type.');
      api.broadcastEvent(type, '');
      return true;
    },
  },
];

function originalNodes(api: LocalApi) {
  return Object.fromEntries(
    api.members().map((member) => [member.metadata.id, originalNode(member)]),
  );
}

/** The pushed list is unsigned and ignored. Member lists are merged only on the gossip port. */
function pull(api: LocalApi) {
  const events = api.clusterEvents().map((event) => [event.id, originalEvent(event)]);
  return {
    type: 'push-pull-msg',
    'ask-from-zone': api.cluster().zone,
    nodes: originalNodes(api),
    events: Object.fromEntries(events),
  };
}

/** Evicting another member requires the zone's master key, which is never sent to an agent. */
async function leave(api: LocalApi, name: string): Promise<null> {
  const { id } = api.member(name).metadata;
  if (id !== api.cluster().id) {
    throw new AppError(
      'FORBIDDEN',
      `Removing another node requires the zone master key: "opsbro gossip leave ${id} --master-key FILE".`,
    );
  }
  await api.leaveCluster();
  return null;
}

async function ping(api: LocalApi, name: string) {
  try {
    return { state: originalState((await api.pingMember(name)).state) };
  } catch (error) {
    if (AppError.is(error) && error.code === 'NOT_FOUND') return { error: error.message };
    throw error;
  }
}

async function changeZone(api: LocalApi, body: string) {
  const zone = body.trim().replace(/^"(.*)"$/, '$1');
  const isZone = zoneName.safeParse(zone).success;
  if (isZone) await api.changeZone(zone);
  return {
    success: isZone,
    text: isZone
      ? `The node is in zone ${zone} until its agent restarts. Run "opsbro zone change ${zone}" to make this permanent.`
      : `Invalid zone name ${zone}.`,
  };
}

const SECONDS_DEFAULT = 5;
const SECONDS_MAX = 60;

function secondsOf(text: string | null): number {
  const seconds = text === null ? SECONDS_DEFAULT : Number(text);
  if (seconds > 0 && seconds <= SECONDS_MAX) return seconds;
  throw new AppError('INVALID', `timeout: expected seconds up to ${SECONDS_MAX}.`);
}

/** The state transition of each change. Changes without one are omitted. */
const STATES_OF: Partial<Record<MemberChange['change'], readonly [string, string]>> = {
  joined: ['unknown', 'alive'],
  suspected: ['alive', 'suspect'],
  refuted: ['suspect', 'alive'],
  died: ['suspect', 'dead'],
  returned: ['dead', 'alive'],
  left: ['alive', 'leave'],
};

/** Changes grouped by second, oldest first. */
function originalHistory(changes: readonly MemberChange[]) {
  const bySecond = new Map<number, object[]>();
  for (const each of changes) {
    const date = Math.floor(each.atMs / 1_000);
    const entries = originalChange(each);
    if (entries.length > 0) bySecond.set(date, [...(bySecond.get(date) ?? []), ...entries]);
  }
  return [...bySecond].map(([date, entries]) => ({ date, entries }));
}

function originalChange({ id, name, zone, change, detail }: MemberChange): readonly object[] {
  const node = { name, display_name: name, uuid: id };
  if (change === 'zone-changed') return [{ type: 'node-zone-change', ...node, zone }];
  if (change === 'groups-changed') {
    return [...detail.matchAll(/([+-])([^,]+)/g)].map(([, sign, group]) => ({
      type: sign === '+' ? 'group-add' : 'group-remove',
      ...node,
      group,
    }));
  }
  const [before, state] = STATES_OF[change] ?? [];
  if (state === undefined) return [];
  const hadLeft = change === 'returned' && detail.startsWith('left');
  return [{ type: 'node-state-change', ...node, old_state: hadLeft ? 'leave' : before, state }];
}

function originalZone({ name, subZones, relation, hasKey }: ZoneView) {
  return {
    name,
    'sub-zones': subZones,
    is_our_zone: relation === 'own',
    have_gossip_key: hasKey,
  };
}

function originalEvent({ id, type, from, atMs }: ClusterEvent) {
  return { type: 'event', eventid: id, from, ctime: Math.floor(atMs / 1_000), payload: { type } };
}

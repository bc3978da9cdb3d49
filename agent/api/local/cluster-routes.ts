import { z } from 'zod';
import { type Handlers, parseBody, type Route, routesOf } from './route';

const joining = z.strictObject({ address: z.string().max(300) });
const expelling = z.strictObject({
  incarnation: z.number().int().min(0),
  signature: z.base64().length(88),
});
const eventBody = z.strictObject({ type: z.string(), payload: z.string().default('') });
const detecting = z.strictObject({ timeoutMs: z.number().min(100).max(60_000).default(5_000) });
const zoning = z.strictObject({ zone: z.string().max(200) });

export const CLUSTER_HANDLERS = {
  cluster: (api) => api.cluster(),
  members: (api) => api.members(),
  memberHistory: (api) => api.memberHistory(),
  joinMembers: (api, _name, body) =>
    api.joinMembers(parseBody(joining, body, '{"address": "192.0.2.7:6768"}').address),
  async leaveCluster(api) {
    await api.leaveCluster();
    return { left: true };
  },
  member: (api, name) => api.member(name),
  pingMember: (api, name) => api.pingMember(name),
  async expelMember(api, name, body) {
    await api.expelMember(name, parseBody(expelling, body, '{"incarnation": 3, "signature": "…"}'));
    return { left: true };
  },
  detectMembers: (api, _name, body) =>
    api.detectMembers(parseBody(detecting, body || '{}', '{"timeoutMs": 5000}').timeoutMs),
  zones: (api) => api.zones(),
  async changeZone(api, _name, body) {
    const { zone } = parseBody(zoning, body, '{"zone": "paris"}');
    return { zone, ...(await api.changeZone(zone)) };
  },
  reloadZoneKey(api, zone) {
    api.reloadZoneKey(zone);
    return { reloaded: true };
  },
  clusterEvents: (api) => api.clusterEvents(),
  broadcastEvent(api, _name, body) {
    const { type, payload } = parseBody(eventBody, body, '{"type": "deploy", "payload": "…"}');
    return api.broadcastEvent(type, payload);
  },
} satisfies Handlers<'cluster'>;

/** Native cluster routes. */
export const CLUSTER_ROUTES: readonly Route[] = [...routesOf('cluster', CLUSTER_HANDLERS)];

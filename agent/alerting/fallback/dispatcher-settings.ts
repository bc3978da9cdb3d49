import { deliveryTerms } from '@/common/alerting/channels/delivery-terms';
import type { MemberView } from '@/common/fleet/member';
import type { DispatcherSettings } from '@/common/node/delivery/alert-dispatcher';
import type { FallbackConfig } from '@/common/protocol/fallback-config';

/** Alert routing, from the server or the local configuration. */
export type AlertPlan = Pick<
  FallbackConfig,
  'sourceName' | 'routes' | 'silences' | 'channels' | 'roles' | 'announcerId'
>;

export function dispatcherSettings(
  plan: AlertPlan,
  members: readonly MemberView[],
): DispatcherSettings {
  const { channels, routes, silences, sourceName, roles } = plan;
  const present = members.filter(({ state }) => state !== 'left');
  return {
    routes,
    silences,
    channels: Object.fromEntries(
      channels.map(({ id, kind, terms }) => [id, deliveryTerms(kind, terms)]),
    ),
    places: Object.fromEntries(
      channels.map(({ id, kind, values }) => [id, { kind, values }] as const),
    ),
    source: { name: sourceName, url: null },
    // Members are observed directly, regardless of relays.
    fleet: { nodes: present.length, relays: {}, roles },
  };
}

import type { Condition, Severity } from '@/common/alerting/alert';
import { channelTerms } from '@/common/alerting/alert-route';
import { deliveryTerms } from '@/common/alerting/channels/delivery-terms';
import type { AlertSettings } from '@/common/alerting/engine/alert-settings';
import { HOUR, MINUTE, routeOf, settingsOf } from './fleet';
import { isParisDay } from './plain-silence';

/** An alert routing configuration with a simple reference model. */
export interface Plan {
  readonly routes: AlertSettings['routes'];
  /** The channels notified of a problem left unacknowledged for an hour. */
  readonly knows: (condition: Condition, atMs: number) => readonly string[];
  /** Whether the channel may be notified of worsening at that time. Default: always. */
  readonly isOn?: (channelId: string, atMs: number) => boolean;
}

const to = (...channelIds: string[]) => [{ afterMs: 0, channelIds }];
const all = ['mail', 'chat', 'quiet'];
const unlessUnknown = (severity: Severity | 'ok', channels: readonly string[]) =>
  severity === 'unknown' ? [] : channels;

export const PLANS: readonly Plan[] = [
  {
    routes: [
      routeOf({
        steps: [...to('mail', 'chat'), { afterMs: 15 * MINUTE, channelIds: ['pager'] }],
        repeatMs: 4 * HOUR,
      }),
    ],
    knows: ({ severity }) =>
      severity === 'critical'
        ? ['mail', 'chat', 'pager']
        : unlessUnknown(severity, ['mail', 'chat']),
  },
  {
    routes: [
      routeOf({
        matcher: { severities: ['critical'] },
        steps: to('pager'),
        goesOn: true,
        gatherMs: 0,
      }),
      routeOf({ steps: to('mail', 'quiet') }),
    ],
    knows: ({ severity }) =>
      severity === 'critical'
        ? ['pager', 'mail', 'quiet']
        : unlessUnknown(severity, ['mail', 'quiet']),
  },
  {
    routes: [
      routeOf({ matcher: { checks: ['linux.disks'] }, steps: to('chat') }),
      routeOf({ steps: to(...all), repeatMs: HOUR }),
    ],
    knows: ({ severity, check }) =>
      unlessUnknown(severity, check === 'linux.disks' ? ['chat'] : all),
  },
  { routes: [], knows: () => [] },
  {
    routes: [
      routeOf({
        hours: { from: '02:30', until: '14:30', timeZone: 'Europe/Paris' },
        steps: to('mail'),
      }),
      routeOf({
        hours: { from: '14:30', until: '02:30', timeZone: 'Europe/Paris' },
        steps: to('chat'),
      }),
    ],
    knows: ({ severity }, atMs) => {
      const was = isParisDay(atMs - HOUR);
      return was === isParisDay(atMs) ? unlessUnknown(severity, [was ? 'mail' : 'chat']) : [];
    },
    // An unrouted channel has no hours: as in every plan, it gets updates to earlier notifications.
    isOn: (channelId, atMs) => channelId !== (isParisDay(atMs) ? 'chat' : 'mail'),
  },
];

export const CHANNELS = {
  mail: channelTerms.parse({}),
  chat: channelTerms.parse({ hourlyMax: 4 }),
  pager: deliveryTerms('pagerduty', channelTerms.parse({ severity: 'critical' })),
  quiet: channelTerms.parse({ tellsRecovery: false, hourlyMax: 1 }),
};

export function settingsOfPlan(plan: number, silences: AlertSettings['silences']): AlertSettings {
  const routes = PLANS[plan]?.routes ?? [];
  const fleet = { nodes: 5, relays: RELAYS, roles: ROLES };
  return settingsOf({ routes, channels: CHANNELS, silences, fleet });
}

export const RELAYS = { lan: ['gw'] };

/** The role on n1 and n2 depends on the role on x1. */
const ROLES = [
  { id: 'db.main', needs: [], nodeIds: ['x1'], checks: ['linux.disks'] },
  { id: 'web.shop', needs: ['db.main'], nodeIds: ['n1', 'n2'], checks: ['linux.memory'] },
];

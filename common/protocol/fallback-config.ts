import { z } from 'zod';
import { alertRoute, channelTerms } from '@/common/alerting/alert-route';
import { CHANNEL_KIND_NAMES } from '@/common/alerting/channels/channel-kind';
import type { FleetRole } from '@/common/alerting/engine/alert-settings';
import { silenceEdit } from '@/common/alerting/silence';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import { ROLE_CHECKS_MAX, ROLE_NEEDS_MAX } from '@/common/monitoring/role';
import { savedAlerts } from './saved-alerts';

/** A configuration that exceeds any of these limits is rejected. */
export const FALLBACK_CONFIG_MAX = {
  channels: 100,
  routes: 200,
  silences: 2_000,
  roles: 1_000,
} as const;

export const pushedSilence = silenceEdit.extend({
  id: machineText(64, 1),
  createdBy: machineText(128),
  createdMs: moment,
  endedMs: moment.nullable(),
});

export const pushedChannel = z.object({
  id: machineText(64, 1),
  name: machineText(64),
  kind: z.enum(CHANNEL_KIND_NAMES),
  /** Includes secrets. */
  values: z.record(z.string().max(64), z.string().max(4_096)),
  terms: channelTerms,
});

const fleetRole: z.ZodType<FleetRole> = z.object({
  id: machineText(200, 1),
  needs: z.array(machineText(200, 1)).max(ROLE_NEEDS_MAX),
  nodeIds: z.array(machineText(64, 1)).max(10_000),
  checks: z.array(machineText(200, 1)).max(ROLE_CHECKS_MAX),
});

export type PushedChannel = z.infer<typeof pushedChannel>;

/**
 * The configuration for fallback alerting. It contains channel secrets, so agents that must not
 * notify receive no channels.
 */
export const fallbackConfig = z.object({
  /** The server name used in notifications. */
  sourceName: machineText(255, 1),
  routes: z.array(alertRoute).max(FALLBACK_CONFIG_MAX.routes),
  silences: z.array(pushedSilence).max(FALLBACK_CONFIG_MAX.silences),
  channels: z.array(pushedChannel).max(FALLBACK_CONFIG_MAX.channels),
  /** Roles involved in dependencies: either all or none. */
  roles: z.array(fleetRole).max(FALLBACK_CONFIG_MAX.roles).default([]),
  /** The fallback notifier that covers this node announces a server outage for the whole fleet. */
  announcerId: machineText(64).exactOptional(),
  /** Notifications already sent for the agent's zone. */
  told: savedAlerts,
});

export type FallbackConfig = z.infer<typeof fallbackConfig>;

/** Notifications that an agent sent while the server was offline. */
export const fallbackLog = z.strictObject({ told: savedAlerts });

import { z } from 'zod';
import { incidentId } from './alert-query';
import { type ChannelTerms, channelTerms } from './alert-route';
import {
  CHANNEL_KIND_NAMES,
  type ChannelKindName,
  type ChannelValues,
} from './channels/channel-kind';

/** ID of a channel, route or silence. */
export const alertingId = z.string().regex(/^[\w-]{1,64}$/);

/** Create or update a notification channel. */
export const channelEdit = z.strictObject({
  /** Omit to create a channel. */
  id: alertingId.optional(),
  name: z.string().trim().min(1, 'Enter a name.').max(64),
  kind: z.enum(CHANNEL_KIND_NAMES),
  /** Type-specific settings; see CHANNEL_KINDS. Omitted secrets are unchanged. */
  values: z.record(z.string().max(64), z.string().max(4_096)),
  terms: channelTerms,
  isOn: z.boolean().default(true),
});

export type ChannelEdit = z.infer<typeof channelEdit>;

/** Unsaved channel settings to test. */
export const channelTest = z.strictObject({
  ...channelEdit.shape,
  /** An open or resolved incident. Default: a sample alert. */
  incidentId: incidentId.optional(),
});

export type ChannelTest = z.infer<typeof channelTest>;

/** A notification channel, without secrets. */
export interface ChannelRow {
  readonly id: string;
  readonly name: string;
  readonly kind: ChannelKindName;
  /** Destination, such as `Slack, #alerts`; empty if the settings cannot be decrypted. */
  readonly target: string;
  /** Empty unless the caller may edit the channel. */
  readonly values: ChannelValues;
  /** Names of stored secret values. */
  readonly secrets: readonly string[];
  readonly terms: ChannelTerms;
  readonly isOn: boolean;
  /** Number of queued notifications. */
  readonly waiting: number;
  /** Number of alerts in those notifications. */
  readonly waitingAlerts: number;
  /** The alerts whose problems the hourly limit withholds until the next digest; null if none. */
  readonly withheld: { readonly alerts: number; readonly untilMs: number } | null;
  /** Start and reason of the current delivery failure; null if healthy. */
  readonly trouble: { readonly sinceMs: number; readonly reason: string } | null;
  readonly deliveredMs: number | null;
  /** Routes that use the channel. */
  readonly routes: readonly string[];
  /** No route exists, so the channel receives all alerts. */
  readonly isDefault?: boolean;
}

/** Result of a test notification. */
export interface ChannelTrial {
  readonly isDelivered: boolean;
  /** The receiver's response, or the error. */
  readonly response: string;
  readonly durationMs: number;
}

/** A notification as rendered for a channel. */
export interface ChannelPreview {
  /** Empty where the channel has none. */
  readonly subject: string;
  readonly text: string;
  /** Errors in custom templates, by field. */
  readonly problems: Readonly<Record<string, string>>;
}

/** A URL requested every minute while alerting is healthy. */
export const heartbeatEdit = z.strictObject({
  /** Empty disables the heartbeat. */
  url: z.union([z.literal(''), z.url({ protocol: /^https?$/ }).max(2_048)]),
});

export interface Heartbeat {
  /** Null if no heartbeat is configured. The rest of the URL is secret. */
  readonly host: string | null;
  /** The last heartbeat from this server since it started; null if none. */
  readonly last: {
    readonly atMs: number;
    readonly isTaken: boolean;
    readonly response: string;
  } | null;
}

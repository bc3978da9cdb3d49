import { z } from 'zod';
import { incidentId } from './alert-query';
import { type ChannelTerms, channelTerms } from './alert-route';
import {
  CHANNEL_KIND_NAMES,
  type ChannelKindName,
  type ChannelValues,
} from './channels/channel-kind';

/** Of a channel, a route or a silence. */
export const alertingId = z.string().regex(/^[\w-]{1,64}$/);

/** Where messages go, as people give it. */
export const channelEdit = z.strictObject({
  /** Left out for a new one. */
  id: alertingId.optional(),
  name: z.string().trim().min(1, 'Enter a name.').max(64),
  kind: z.enum(CHANNEL_KIND_NAMES),
  /** What the kind asks for, see CHANNEL_KINDS. A secret that is left out stays as it is. */
  values: z.record(z.string().max(64), z.string().max(4_096)),
  terms: channelTerms,
  isOn: z.boolean().default(true),
});

export type ChannelEdit = z.infer<typeof channelEdit>;

/** Unsaved channel settings to test. */
export const channelTest = z.strictObject({
  ...channelEdit.shape,
  /** A real alert, open or over; an invented one without. */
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
  /** Start and reason of the current delivery failure; null if healthy. */
  readonly trouble: { readonly sinceMs: number; readonly reason: string } | null;
  readonly deliveredMs: number | null;
  /** Routes that use the channel. */
  readonly routes: readonly string[];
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

/** An address that is asked for every minute while alerting works. */
export const heartbeatEdit = z.strictObject({
  /** Empty for none. */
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

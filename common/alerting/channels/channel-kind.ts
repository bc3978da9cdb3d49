import type { ChannelRequest, Delivery } from './channel-request';
import type { ChannelUrl } from './channel-url';
import type { TextTemplates } from './text/default-texts';

export const CHANNEL_KIND_NAMES = [
  'mail',
  'slack',
  'teams',
  'discord',
  'telegram',
  'ntfy',
  'pagerduty',
  'webhook',
  'gotify',
  'matrix',
  'pushover',
  'exec',
] as const;

export type ChannelKindName = (typeof CHANNEL_KIND_NAMES)[number];

/** A channel's settings by field name. Absent fields are empty. */
export type ChannelValues = Readonly<Record<string, string>>;

/** A field in the channel form. */
export interface ChannelField {
  readonly name: string;
  readonly label: string;
  /** The field's purpose, or where to find its value. */
  readonly help: string;
  readonly example: string;
  /** Stored encrypted and never displayed, logged or included in errors. */
  readonly isSecret?: true;
  /** Can contain a credential: admins see it, but it is never exported. */
  readonly isSensitive?: true;
  readonly isOptional?: true;
  /** Multi-line input. */
  readonly isLong?: true;
  /** Allowed values. The first is the default. */
  readonly choices?: readonly string[];
  /** Required pattern, described by `expected`. */
  readonly form?: RegExp;
  readonly expected?: string;
}

/** A user-facing field validation error. */
export interface FieldProblem {
  readonly field: string;
  readonly problem: string;
}

/** A notification channel type, defined by one file in `kinds/`. */
export interface ChannelKind {
  readonly name: ChannelKindName;
  readonly label: string;
  /** One sentence of set-up help. */
  readonly help: string;
  /** URL schemes. The first is canonical. */
  readonly schemes: readonly string[];
  /** Matches the service's own URLs, which can be pasted unchanged. */
  readonly pasted?: RegExp;
  readonly fields: readonly ChannelField[];
  /**
   * The receiver tracks incidents, so it gets all of them, split over several messages if needed.
   * Other channels get the worst ones and a count.
   */
  readonly receivesAllIncidents?: true;
  /** The receiver supports acknowledgements, so they are forwarded. */
  readonly receivesAcknowledgements?: true;
  /**
   * The receiver repeats a critical alert until it is stopped, so it is notified whenever an alert
   * stops or starts needing a person. Without resolved notifications, it gets recoveries silently.
   */
  readonly rings?: true;
  /** The message texts that this type sends. Other templates have no effect. */
  readonly texts: readonly (keyof TextTemplates)[];
  /** Validation beyond individual fields. */
  problem?(values: ChannelValues): FieldProblem | undefined;
  /** Parses a URL. Missing parts are omitted from the values. */
  read(url: ChannelUrl): ChannelValues;
  /** The URL of these values, secrets included. */
  write(values: ChannelValues): string;
  /** Destination without secrets: `#alerts`, `ops@example.com`. */
  target(values: ChannelValues): string;
  /** Renders a message as requests, to be sent sequentially. */
  requests(delivery: Delivery): readonly ChannelRequest[];
}

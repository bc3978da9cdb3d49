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
  'exec',
] as const;

export type ChannelKindName = (typeof CHANNEL_KIND_NAMES)[number];

/** A channel's settings by field name. Absent fields are empty. */
export type ChannelValues = Readonly<Record<string, string>>;

/** One line of the form for a channel. */
export interface ChannelField {
  readonly name: string;
  readonly label: string;
  /** What it is for, or where people find it. */
  readonly help: string;
  readonly example: string;
  /** Stored sealed, never shown again, in no log and no error. */
  readonly isSecret?: true;
  readonly isOptional?: true;
  /** Of several lines. */
  readonly isLong?: true;
  /** The only values that it has; the first is that of an empty field. */
  readonly choices?: readonly string[];
  /** What else it must look like; `expected` says so in words. */
  readonly form?: RegExp;
  readonly expected?: string;
}

/** What is wrong with the value of a field, in a sentence for people. */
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
  /** Those of its URLs; the first is the one that we write. */
  readonly schemes: readonly string[];
  /** Matches the service's own URLs, which can be pasted unchanged. */
  readonly pasted?: RegExp;
  readonly fields: readonly ChannelField[];
  /**
   * The receiver tracks incidents, so it gets all of them, split over several messages if needed.
   * Other channels get the worst ones and a count.
   */
  readonly hearsAll?: true;
  /** The receiver supports acknowledgements, so they are forwarded. */
  readonly hearsAcks?: true;
  /** Those of a message that it sends; of the others a template would change nothing. */
  readonly texts: readonly (keyof TextTemplates)[];
  /** What its fields cannot see alone. */
  problem?(values: ChannelValues): FieldProblem | undefined;
  /** Takes a URL apart. What is missing in it is missing in the values. */
  read(url: ChannelUrl): ChannelValues;
  /** The URL of these values, secrets included. */
  write(values: ChannelValues): string;
  /** Where it leads, without any secret: `#alerts`, `ops@example.com`. */
  target(values: ChannelValues): string;
  /** A message in the look of this medium; to be sent one after another. */
  requests(delivery: Delivery): readonly ChannelRequest[];
}

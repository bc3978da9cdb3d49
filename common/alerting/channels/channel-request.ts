import type { Json } from '@/common/base/json';
import { isWorse } from '../alert';
import type { AlertMessage } from '../alert-message';
import type { ChannelValues } from './channel-kind';
import type { MessageTexts } from './text/message-texts';

/**
 * A request that delivers one message to one destination. Pure data except for response handling.
 */
export type ChannelRequest = HttpRequest | MailRequest | ExecRequest;

export interface HttpRequest {
  readonly is: 'http';
  readonly method: 'POST' | 'PUT';
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  /** JSON, unless the headers give another type. */
  readonly body: string;
  /** Each attempt is signed according to Standard Webhooks. */
  readonly signing?: { readonly id: string; readonly secret: string };
  /** Interprets the body of a successful HTTP response. */
  readonly evaluateResponse?: (answer: Json) => ResponseVerdict;
  /** The fix for a 4xx response that concerns the channel rather than the message. */
  readonly findFix?: FindFix;
  /** A rejection must not hold back the requests that follow. */
  readonly mayBeRejected?: true;
}

export type FindFix = (answer: Json, text: string) => string | undefined;

export interface ResponseVerdict {
  /** Why the message was rejected and how to fix it; absent on success. */
  readonly refusal?: string;
  /** A retry may succeed. */
  readonly isBusy?: boolean;
  /** Delivery can succeed after the channel is fixed. */
  readonly isFixable?: boolean;
  /** Threads to store and pass to the next message. */
  readonly threads?: Threads;
}

/** The service's thread IDs, by incident ID. */
export type Threads = Readonly<Record<string, string>>;

export interface MailRequest {
  readonly is: 'mail';
  readonly server: {
    readonly host: string;
    readonly port: number;
    readonly security: 'starttls' | 'tls' | 'none';
    readonly user: string;
    readonly password: string;
  };
  readonly from: { readonly name: string; readonly address: string };
  readonly to: readonly string[];
  readonly subject: string;
  readonly text: string;
  readonly html: string;
  readonly messageId: string;
  /** Message IDs of the threads that it belongs to. */
  readonly references: readonly string[];
}

export interface ExecRequest {
  readonly is: 'exec';
  /** The program and its arguments, run without a shell. */
  readonly argv: readonly [program: string, ...rest: string[]];
  readonly env: Readonly<Record<string, string>>;
  readonly stdin: string;
}

/** Input for rendering a message. */
export interface Delivery {
  readonly message: AlertMessage;
  readonly values: ChannelValues;
  readonly texts: MessageTexts;
  /** For a type that sends a message in several parts. */
  readonly textsOf: (part: AlertMessage) => MessageTexts;
  readonly threads: Threads;
  readonly channelId?: string | undefined;
  /** See `DeliveryTerms`. */
  readonly mutesRecovery?: boolean | undefined;
}

export function postJson(
  url: string,
  body: Json,
  headers: Readonly<Record<string, string>> = {},
): HttpRequest {
  return {
    is: 'http',
    method: 'POST',
    url,
    headers: { 'content-type': 'application/json; charset=utf-8', ...headers },
    body: JSON.stringify(body),
  };
}

/** The thread shared by all of a message's incidents; undefined if they differ. */
export function threadOf({ message, threads }: Delivery): string | undefined {
  const known = new Set(message.incidents.map(({ id }) => ownOf(threads, id)));
  const [only] = known;
  return known.size === 1 ? only : undefined;
}

/** Assigns the message's new thread to each incident without one. */
export function threadsFrom(
  { message, threads }: Delivery,
  begun: string | undefined,
): ResponseVerdict {
  if (begun === undefined) return {};
  const fresh = message.incidents.filter(({ id }) => ownOf(threads, id) === undefined);
  return { threads: Object.fromEntries(fresh.map(({ id }) => [id, begun])) };
}

function ownOf(threads: Threads, key: string): string | undefined {
  return Object.hasOwn(threads, key) ? threads[key] : undefined;
}

/** Whether to also show a message outside its thread. Updates qualify only if something worsened. */
export function shouldBroadcast({ kind, incidents }: AlertMessage): boolean {
  if (kind !== 'update') return true;
  return incidents.some(({ changes }) => changes.some(({ from, to }) => isWorse(to, from)));
}

/** The string at a path in a response, if any. */
export function textIn(answer: Json, ...path: readonly string[]): string | undefined {
  const value = path.reduce<Json | undefined>((within, name) => {
    if (typeof within !== 'object' || within === null) return undefined;
    return Object.entries(within).find(([key]) => key === name)?.[1];
  }, answer);
  return typeof value === 'string' || typeof value === 'number' ? String(value) : undefined;
}

/** The link that a message opens. */
export function linkOf({ incidents, source }: AlertMessage): string | undefined {
  const [only, ...others] = incidents;
  return (others.length === 0 ? only?.url : undefined) ?? source.url ?? undefined;
}

import type { HttpRequest, ResponseVerdict } from '@/common/alerting/channels/channel-request';
import type { Clock } from '@/common/base/clock';
import type { Json } from '@/common/base/json';
import { type Fetch, type HttpResponse, requestUrl } from '../http-client';
import { type DeliveryOutcome, misconfigured } from './delivery-outcome';
import { networkErrorText } from './network-error-text';
import { retryAfterMs } from './retry-after';
import { signatureHeaders } from './sign-webhook';

/** Response read limit. */
const RESPONSE_BYTES_MAX = 65_536;

export interface HttpTools {
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly fetch: Fetch;
}

/** Sends one request to exactly the configured URL. */
export async function sendHttp(request: HttpRequest, tools: HttpTools): Promise<DeliveryOutcome> {
  try {
    const response = await requestUrl(
      request.url,
      {
        method: request.method,
        headers: { 'user-agent': 'OpsBro', ...request.headers, ...signed(request, tools) },
        body: request.body,
        bytesMax: RESPONSE_BYTES_MAX,
        truncates: true,
      },
      tools.fetch,
    );
    return outcomeOf(response, request, tools.clock.wallMs());
  } catch (error) {
    return { is: 'failed', response: `Cannot reach the service: ${networkErrorText(error)}.` };
  }
}

function signed({ signing, body }: HttpRequest, { clock }: HttpTools) {
  if (signing === undefined) return {};
  return signatureHeaders({ id: signing.id, atMs: clock.wallMs(), body }, signing.secret);
}

function outcomeOf(
  response: HttpResponse,
  { evaluateResponse, findFix, mayBeRejected }: HttpRequest,
  nowMs: number,
): DeliveryOutcome {
  const { status, text } = response;
  const answer = jsonOf(text);
  const detail = wordsOf(answer, text);
  if (response.ok)
    return outcomeOfVerdict(evaluateResponse?.(answer) ?? {}, detail || `HTTP ${status}`);
  if (status >= 500 || TRANSIENT_STATUSES.has(status)) {
    const wait = retryAfterMs(response.headers['retry-after'], answer, nowMs);
    const words =
      status === 429 ? 'Rate limited by the service' : 'The service returned a server error';
    const outcome: DeliveryOutcome = { is: 'failed', response: sentence(words, status, detail) };
    return wait === undefined ? outcome : { ...outcome, retryAfterMs: wait };
  }
  if (mayBeRejected) return { is: 'delivered', response: `HTTP ${status}` };
  return rejection(status, detail, findFix?.(answer, text));
}

/** @param fix if the channel's type recognises the response as a fault of the channel */
function rejection(status: number, detail: string, fix: string | undefined): DeliveryOutcome {
  const wrong = status < 400 ? MOVED : (fix ?? CONFIGURATION_ERRORS[status]);
  if (wrong !== undefined) return misconfigured(sentence(wrong, status, detail));
  const words = status === 413 ? 'The message is too large' : 'The service rejected the message';
  return { is: 'refused', response: sentence(words, status, detail) };
}

/** Some services report a rejection in the response body. */
function outcomeOfVerdict(excerpt: ResponseVerdict, detail: string): DeliveryOutcome {
  const { refusal, isBusy, isFixable, threads } = excerpt;
  if (refusal !== undefined && isFixable) return misconfigured(refusal);
  if (refusal !== undefined) return { is: isBusy ? 'failed' : 'refused', response: refusal };
  const accepted: DeliveryOutcome = { is: 'delivered', response: detail };
  return threads === undefined ? accepted : { ...accepted, threads };
}

/** Transient errors (RFC 9110 and 8470). */
const TRANSIENT_STATUSES = new Set([408, 425, 429]);

const MOVED = 'Redirects are not followed; enter the final URL';

/** Errors caused by the channel's configuration rather than the message. */
const CONFIGURATION_ERRORS: Readonly<Record<number, string>> = {
  401: 'Authentication failed; enter the token or password again',
  402: 'Payment is required; check the billing of the account',
  403: 'Access denied; check the permissions of the token or account',
  404: 'The endpoint no longer exists; create it again and enter the new URL',
  405: 'The endpoint does not accept this kind of request; check the URL',
  410: 'The endpoint no longer exists; create it again and enter the new URL',
  415: 'The endpoint does not accept JSON; check the URL and the receiver',
  421: 'The server does not serve this host name; check the URL',
  426: 'The endpoint requires another protocol, such as HTTPS; check the URL',
};

function sentence(words: string, status: number, detail: string): string {
  return `${words} (HTTP ${status}${detail === '' ? '' : `: ${detail}`}).`;
}

function jsonOf(text: string): Json {
  try {
    return JSON.parse(text) as Json;
  } catch {
    return null;
  }
}

const MESSAGE_FIELDS = ['description', 'message', 'error', 'errors', 'detail', 'errcode', 'status'];

/** Extracts a one-line message from a response. */
function wordsOf(answer: Json, text: string): string {
  const isObject = typeof answer === 'object' && answer !== null;
  const parts = isObject ? Object.entries(answer) : [];
  // Teams workflows nest it: `{ error: { message } }`.
  parts.push(...Object.entries<Json>(Object(Object(answer).error)));
  const found = MESSAGE_FIELDS.map((name) => parts.find(([key]) => key === name)?.[1]).find(
    (value) => typeof value === 'string' && value !== '',
  );
  // An excerpt of an HTML page is not useful.
  const plain = isObject || /^\s*</.test(text) ? '' : text;
  return String(found ?? plain)
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .trim()
    .slice(0, 300);
}

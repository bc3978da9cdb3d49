import type { Agent } from 'node:http';
import superjson, { type SuperJSONResult } from 'superjson';
import { requestDirect } from '@/common/node/http-client';
import type { CallOptions } from './client-options';
import { OpsbroError } from './opsbro-error';

export interface HttpTarget {
  /** The server URL, without a path. */
  readonly origin: string;
  readonly token: string;
  readonly agent: Agent | undefined;
}

export interface HttpCall {
  readonly type: 'query' | 'mutation';
  /** `nodes.list` */
  readonly path: string;
  readonly input: unknown;
}

/** The idle timeout for a response. It exceeds that of a request to an agent. */
const SILENCE_MS_MAX = 90_000;
const ANSWER_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Calls a procedure over plain HTTP.
 * @throws {OpsbroError}
 */
export async function httpCall(
  target: HttpTarget,
  call: HttpCall,
  { signal }: CallOptions = {},
): Promise<unknown> {
  const wrapped =
    call.input === undefined ? undefined : JSON.stringify(superjson.serialize(call.input));
  const url = new URL(`/api/trpc/${call.path}`, target.origin);
  if (call.type === 'query' && wrapped !== undefined) url.searchParams.set('input', wrapped);
  const { status, text } = await exchange(
    target,
    url,
    call.type === 'query' ? undefined : (wrapped ?? '{}'),
    signal,
  );
  const answer = parsed(text);
  if (answer?.result !== undefined) return superjson.deserialize(answer.result.data);
  throw failure(answer?.error && superjson.deserialize(answer.error), status, url);
}

interface Answer {
  readonly result?: { readonly data: SuperJSONResult };
  readonly error?: SuperJSONResult;
}

function exchange(
  { agent, token }: HttpTarget,
  url: URL,
  body: string | undefined,
  signal: AbortSignal | undefined,
): Promise<{ status: number; text: string }> {
  const headers = {
    authorization: `Bearer ${token}`,
    ...(body === undefined ? {} : { 'content-type': 'application/json' }),
  };
  const options = {
    method: body === undefined ? 'GET' : 'POST',
    headers,
    body,
    bytesMax: ANSWER_BYTES_MAX,
    // Only the idle timeout applies, so a large response on a slow link completes.
    signal: signal ?? new AbortController().signal,
  };
  return requestDirect(url, options, { agent, timeout: SILENCE_MS_MAX }).catch((error: unknown) => {
    throw unreachable(error, url);
  });
}

/** Parses a response body; `undefined` unless it is a JSON object or array. */
function parsed(text: string): Answer | undefined {
  try {
    const answer: unknown = JSON.parse(text);
    return typeof answer === 'object' && answer !== null ? answer : undefined;
  } catch {
    return undefined;
  }
}

/** @param error the output of the server's error formatter; other shapes are not from OpsBro */
function failure(error: unknown, status: number, url: URL): OpsbroError {
  const details = error as { message?: unknown; data?: { code?: unknown } } | undefined;
  const code = details?.data?.code;
  if (typeof code === 'string') return new OpsbroError(code, String(details?.message));
  const message = `${url.origin} returned HTTP ${status} without a valid OpsBro response: check the url.`;
  return new OpsbroError('UNREACHABLE', message);
}

export function unreachable(error: unknown, { origin }: URL): OpsbroError {
  if (error instanceof OpsbroError) return error;
  const reason = error instanceof Error ? error.message : String(error);
  const isUntrusted = /SELF_SIGNED|UNABLE_TO_(GET|VERIFY)/.test(String(Object(error).code));
  const fix = isUntrusted ? ' Set the option pin, from Settings → Enrolment, or caFile.' : '';
  return new OpsbroError('UNREACHABLE', `Cannot reach ${origin}: ${reason}.${fix}`, {
    cause: error,
  });
}

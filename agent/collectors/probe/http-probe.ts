import { isUtf8 } from 'node:buffer';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { parseJson } from '@/common/base/json';
import { type JsonAssertion, jsonProblem } from '@/common/monitoring/json-assertion';
import { serviceError } from '../network/service-error';
import { decodeBody } from './charset';
import { BODY_BYTES_MAX, readBody } from './http-body';
import { type FirstRequest, redirected } from './http-redirect';
import { describeRequest, type HttpRequest, sendRequest } from './http-request';
import { RedirectCookies } from './redirect-cookies';
import { downFor, type ProbeFinding, type ProbeRun } from './run-probes';
import type { SocketTimes } from './socket-times';

export interface HttpProbe extends FirstRequest {
  readonly isExpected: (status: number) => boolean;
  /** Text required in the first megabyte of the decoded body. */
  readonly contains?: string | undefined;
  /** Maximum redirects to follow, to any destination. */
  readonly follow: number;
  readonly json: readonly JsonAssertion[];
  /** A redirect can reflect them in its path, which must then not be reported. */
  readonly hasSecrets?: boolean;
  /** The body must not follow a redirect to another origin. */
  readonly hasSecretBody?: boolean;
}

export interface HttpFinding extends ProbeFinding {
  readonly status?: number;
  readonly sizeBytes?: number;
  readonly firstByteMs?: number;
  readonly totalMs?: number;
  readonly times?: SocketTimes;
}

/** Requests a URL and times each phase. */
export async function probeHttp(probe: HttpProbe, run: ProbeRun): Promise<HttpFinding> {
  const beganMs = run.nowMs();
  let request: HttpRequest = probe;
  const cookies = new RedirectCookies();
  for (let hops = 0; ; hops += 1) {
    const { response, times, firstByteMs } = await sendRequest(cookies.addTo(request), run);
    const { statusCode: status = 0, headers } = response;
    const { location } = headers;
    if (probe.follow === 0 || Math.floor(status / 100) !== 3 || !location) {
      const finding = await evaluate(probe, request, response, run);
      return { ...finding, status, firstByteMs, totalMs: run.nowMs() - beganMs, times };
    }
    response.destroy();
    cookies.store(request, headers, run.wallMs?.());
    if (hops === probe.follow) return { status, ...downFor(`too many redirects (follow=${hops})`) };
    const next = redirected(probe, request, { status, location });
    if (next === undefined)
      return { status, ...downFor('redirected to an invalid or non-HTTP URL') };
    if (exposesBody(probe, next))
      return {
        status,
        ...downFor('redirected to another origin, which must not receive the secret in the body'),
      };
    request = { ...next, hidesPath: probe.hasSecrets ?? false };
  }
}

function exposesBody({ hasSecretBody = false, url }: HttpProbe, next: HttpRequest): boolean {
  return (
    hasSecretBody && next.body !== undefined && new URL(next.url).origin !== new URL(url).origin
  );
}

async function evaluate(
  probe: HttpProbe,
  request: HttpRequest,
  response: IncomingMessage,
  run: ProbeRun,
): Promise<HttpFinding> {
  const { statusCode: status = 0, headers } = response;
  const isExpected = probe.isExpected(status);
  const body = await readBody(response, isExpected ? probe : { json: [] }, run)
    .catch((cause: unknown) => {
      if (isExpected) throw serviceError(describeRequest(request), cause, run.signal);
      return Buffer.alloc(0);
    })
    .finally(() => response.destroy());
  const problem = isExpected
    ? await contentProblem(probe, body, headers)
    : `returned HTTP ${status}${request === probe ? '' : ' after a redirect'}`;
  return { sizeBytes: body.length, ...(problem === undefined ? { up: 1 } : downFor(problem)) };
}

async function contentProblem(
  { contains, json }: HttpProbe,
  body: Buffer,
  headers: IncomingHttpHeaders,
): Promise<string | undefined> {
  if (contains === undefined && json.length === 0) return undefined;
  if (/zstd/i.test(headers['content-encoding'] ?? ''))
    return 'cannot decode the response: zstd is not supported';
  const text = decodeBody(body, headers['content-type'] ?? '');
  if (contains !== undefined && !isFound(contains, text, body)) {
    const size = body.length < BODY_BYTES_MAX ? `${body.length} bytes` : 'first 1 MiB';
    return `the response (${size}) does not contain ${JSON.stringify(contains)}`;
  }
  const library = json.some(({ query }) => query !== undefined)
    ? await import('@/common/monitoring/json-path')
    : undefined;
  const source = isUtf8(body) && !body.includes(0) ? body.toString() : text;
  return jsonProblem(source, json, library?.selectJson);
}

/** Servers often label UTF-8 with their default character set, so UTF-8 always counts too. */
function isFound(wanted: string, text: string, body: Buffer): boolean {
  if (text.includes(wanted) || body.includes(wanted)) return true;
  // `"status":"ok"` must not depend on how the JSON is indented or escaped.
  const json = parseJson(text);
  return typeof json === 'object' && JSON.stringify(json).includes(wanted);
}

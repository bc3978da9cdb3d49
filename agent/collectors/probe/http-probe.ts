import { serviceError } from '../network/service-error';
import { describeRequest, type HttpRequest, sendRequest, type TimedResponse } from './http-request';
import { type JsonAssertion, jsonProblem } from './json-assertion';
import { downFor, type ProbeFinding, type ProbeRun } from './run-probes';
import type { SocketTimes } from './socket-times';

export interface HttpProbe extends HttpRequest {
  readonly isExpected: (status: number) => boolean;
  /** Text required in the first megabyte of the body. */
  readonly contains?: string | undefined;
  /** Maximum redirects to follow, to any destination. */
  readonly follow: number;
  readonly json: readonly JsonAssertion[];
}

export interface HttpFinding extends ProbeFinding {
  readonly status?: number;
  readonly sizeBytes?: number;
  readonly firstByteMs?: number;
  readonly totalMs?: number;
  readonly times?: SocketTimes;
}

const BODY_BYTES_MAX = 1_048_576;

const REDIRECTS = [301, 302, 303, 307, 308];

/** Requests a URL as curl does, without cookies, and times each phase. */
export async function probeHttp(probe: HttpProbe, run: ProbeRun): Promise<HttpFinding> {
  const beganMs = run.nowMs();
  let request: HttpRequest = probe;
  for (let hops = 0; ; hops += 1) {
    const answer = await sendRequest(request, run);
    const {
      statusCode: status = 0,
      headers: { location },
    } = answer.response;
    if (probe.follow === 0 || !REDIRECTS.includes(status) || !location) {
      const body = await bodyOf(answer, request, run);
      return evaluate(probe, answer, { ...body, totalMs: run.nowMs() - beganMs });
    }
    answer.response.destroy();
    if (hops === probe.follow) return { status, ...downFor(`too many redirects (follow=${hops})`) };
    const next = redirected(request, status, Buffer.from(location, 'latin1').toString());
    if (next === undefined)
      return { status, ...downFor('redirected to an invalid or non-HTTP URL') };
    request = next;
  }
}

function redirected(
  request: HttpRequest,
  status: number,
  location: string,
): HttpRequest | undefined {
  const from = new URL(request.url);
  const to = URL.canParse(location, from) ? new URL(location, from) : undefined;
  if (to === undefined || !/^https?:$/.test(to.protocol)) return undefined;
  const becomesGet =
    status === 303 ? request.method !== 'HEAD' : status < 303 && request.method === 'POST';
  // Any configured header may be a credential, so none is sent to another origin.
  const headers = to.origin === from.origin ? request.headers : {};
  return {
    ...request,
    url: to.href,
    headers,
    ...(becomesGet && { method: 'GET', body: undefined }),
  };
}

/** Reads at most the first megabyte. */
async function bodyOf({ response }: TimedResponse, request: HttpRequest, { signal }: ProbeRun) {
  const pieces: Buffer[] = [];
  let sizeBytes = 0;
  try {
    for await (const piece of response as AsyncIterable<Buffer>) {
      pieces.push(piece);
      sizeBytes += piece.length;
      if (sizeBytes >= BODY_BYTES_MAX) break;
    }
    // A timeout also ends a body that has no declared length.
    signal.throwIfAborted();
  } catch (cause) {
    throw serviceError(describeRequest(request), cause, signal);
  }
  return { sizeBytes, text: Buffer.concat(pieces).toString('utf8') };
}

function evaluate(
  { isExpected, contains, json }: HttpProbe,
  { response, times, firstByteMs }: TimedResponse,
  { sizeBytes, text, totalMs }: { sizeBytes: number; text: string; totalMs: number },
): HttpFinding {
  const { statusCode: status = 0 } = response;
  const finding = { status, sizeBytes, firstByteMs, totalMs, times };
  if (!isExpected(status)) return { ...finding, ...downFor(`returned HTTP ${status}`) };
  if (contains !== undefined && !text.includes(contains)) {
    const problem = `the response (${sizeBytes} bytes) does not contain ${JSON.stringify(contains)}`;
    return { ...finding, ...downFor(problem) };
  }
  const problem = jsonProblem(text, json);
  return { ...finding, ...(problem === undefined ? { up: 1 } : downFor(problem)) };
}

/**
 * @param text such as `200`, `200-299` or `200,204,301`
 * @returns `undefined` when it is none of these
 */
export function parseStatuses(text: string): ((status: number) => boolean) | undefined {
  const ranges = text.split(',').map((part) => {
    const [, from, to = from] = /^([1-5]\d\d)(?:-([1-5]\d\d))?$/.exec(part) ?? [];
    return { from: Number(from), to: Number(to) };
  });
  if (ranges.some(({ from, to }) => !(from <= to))) return undefined;
  return (status) => ranges.some(({ from, to }) => status >= from && status <= to);
}

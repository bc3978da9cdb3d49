import type { IncomingMessage, ServerResponse } from 'node:http';
import { gunzipSync } from 'node:zlib';
import { AppError } from '@/common/base/errors';
import {
  encodeExportResponse,
  encodeStatus,
  type PartialSuccess,
} from '@/server/metrics/otlp/otlp-protobuf';
import { readExportRequest } from '@/server/metrics/otlp/otlp-request';
import { OtlpSeries } from '@/server/metrics/otlp/otlp-series';
import { batchOf } from '@/server/metrics/prometheus/series-batch';
import type { Actor } from '@/server/platform/actor';
import { retryAfter } from '@/server/platform/retry-after';
import type { Services } from '../services';
import { httpErrorOf } from './http-error';
import type { Handler } from './http-server';
import { authoriseMetricRequest } from './metric-request';
import { readBytes } from './read-body';
import { sendJson } from './responses';
import { writeOptions } from './write-options';

/** Before and after decompression. */
const BODY_MIB_MAX = 8;
const PROTOBUF = 'application/x-protobuf';

export const OTLP_PATH = '/api/prometheus/api/v1/otlp/v1/metrics';

/**
 * OTLP/HTTP metrics, as protobuf or JSON. A response has the encoding of its request.
 * Source: https://opentelemetry.io/docs/specs/otlp/#otlphttp
 */
export function createOtlpHandler(services: Services): Handler {
  return async (request, response) => {
    const isJson = typeOf(request) !== PROTOBUF;
    const refuse = (status: number, message: string) => {
      response.setHeader('connection', 'close');
      if (isJson) sendJson(response, status, { message });
      else sendProtobuf(response, status, encodeStatus(message));
    };
    try {
      const actor = await authoriseMetricRequest('metrics.write', services, request);
      const refusal = formRefusal(request);
      if (refusal !== undefined) return refuse(...refusal);
      const { honorsLabels, promoted } = writeOptions(request);
      const converted = new OtlpSeries(readExportRequest(await bodyOf(request), isJson), promoted);
      const partialSuccess = await store(services, converted, actor, honorsLabels);
      if (isJson) sendJson(response, 200, { partialSuccess });
      else sendProtobuf(response, 200, encodeExportResponse(partialSuccess));
    } catch (thrown) {
      const fault = httpErrorOf(thrown);
      if (fault === undefined) throw thrown;
      const waitMs = AppError.is(thrown) ? thrown.retryAfterMs : undefined;
      for (const [name, value] of Object.entries(retryAfter(waitMs)))
        response.setHeader(name, value);
      refuse(fault.status, fault.message);
    }
  };
}

async function store(
  { received }: Services,
  { series, problems, rejectedPoints }: OtlpSeries,
  actor: Actor,
  honorsLabels: boolean,
): Promise<PartialSuccess | undefined> {
  const { samples, problem } = await received.receive(batchOf(series), actor, honorsLabels);
  const messages = [...problems].map(([reason, metric]) => `${metric}: ${reason}.`);
  const dropped = series.length - samples;
  if (problem !== '') messages.push(`${dropped} samples were rejected: ${problem}.`);
  if (messages.length === 0) return undefined;
  return { rejectedDataPoints: rejectedPoints + dropped, errorMessage: messages.join(' ') };
}

function typeOf({ headers }: IncomingMessage): string {
  return headers['content-type']?.split(';')[0]?.trim().toLowerCase() ?? '';
}

function formRefusal(request: IncomingMessage): [status: number, message: string] | undefined {
  if (request.method !== 'POST') return [405, 'OTLP requires POST.'];
  if (![PROTOBUF, 'application/json'].includes(typeOf(request))) {
    return [415, `Expected Content-Type: ${PROTOBUF} or application/json.`];
  }
  const isKnown = ['identity', 'gzip'].includes(request.headers['content-encoding'] ?? 'identity');
  return isKnown ? undefined : [415, 'Expected no compression, or Content-Encoding: gzip.'];
}

async function bodyOf(request: IncomingMessage): Promise<Buffer> {
  const body = await readBytes(request, BODY_MIB_MAX);
  if (request.headers['content-encoding'] !== 'gzip') return body;
  try {
    return gunzipSync(body, { maxOutputLength: BODY_MIB_MAX * 1_048_576 });
  } catch {
    throw new AppError(
      'INVALID',
      `Expected valid gzip data of at most ${BODY_MIB_MAX} MiB when decompressed.`,
    );
  }
}

function sendProtobuf(response: ServerResponse, status: number, body: Uint8Array): void {
  response.writeHead(status, { 'content-type': PROTOBUF }).end(body);
}

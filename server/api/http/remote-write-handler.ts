import type { IncomingMessage } from 'node:http';
import { AppError } from '@/common/base/errors';
import { readWriteRequest } from '@/server/metrics/prometheus/write-request';
import { retryAfter } from '@/server/platform/retry-after';
import type { Services } from '../services';
import { httpErrorOf } from './http-error';
import type { Handler } from './http-server';
import { authoriseMetricRequest } from './metric-request';
import { readBytes } from './read-body';
import { sendText } from './responses';
import { writeOptions } from './write-options';

const BODY_MIB_MAX = 8;

export const REMOTE_WRITE_PATH = '/api/prometheus/api/v1/write';

/** Prometheus remote write 1.0. A 4xx status is a permanent rejection; 5xx requests a retry. */
export function createRemoteWriteHandler(services: Services): Handler {
  return async (request, response) => {
    try {
      const actor = await authoriseMetricRequest('metrics.write', services, request);
      const refusal = formRefusal(request);
      if (refusal !== undefined) {
        response.setHeader('connection', 'close');
        return sendText(response, refusal.status, `${refusal.sentence}\n`);
      }
      const batch = readWriteRequest(await readBytes(request, BODY_MIB_MAX));
      const { samples, problem } = await services.received.receive(
        batch,
        actor,
        writeOptions(request).honorsLabels,
      );
      if (problem === '') response.writeHead(204).end();
      else
        sendText(
          response,
          400,
          `${samples} samples were accepted; others were rejected: ${problem}.\n`,
        );
    } catch (thrown) {
      const fault = httpErrorOf(thrown);
      if (fault === undefined) throw thrown;
      response.setHeader('connection', 'close');
      const waitMs = AppError.is(thrown) ? thrown.retryAfterMs : undefined;
      for (const [name, value] of Object.entries(retryAfter(waitMs)))
        response.setHeader(name, value);
      // Prometheus logs the first line.
      sendText(response, fault.status, `${fault.message}\n`);
    }
  };
}

function formRefusal({ method, headers }: IncomingMessage) {
  if (method !== 'POST') return { status: 405, sentence: 'Remote write requires POST.' };
  if (headers['content-type']?.includes('io.prometheus.write.v2')) {
    return {
      status: 415,
      sentence: 'Expected remote write 1.0: set protobuf_message to prometheus.WriteRequest.',
    };
  }
  if (headers['content-encoding'] !== 'snappy') {
    return {
      status: 415,
      sentence: 'Remote write 1.0 requires Content-Encoding: snappy.',
    };
  }
  return undefined;
}

import type { IncomingMessage } from 'node:http';
import { AppError } from '@/common/errors';
import { readWriteRequest } from '../prometheus/write-request';
import type { Services } from '../services';
import { sendText } from './answers';
import { faultOf } from './fault';
import type { Handler } from './http-server';
import { admitTo } from './metric-request';
import { readBytes } from './read-body';
import { retryAfter } from './retry-after';

const BODY_MIB_MAX = 8;

export const REMOTE_WRITE_PATH = '/api/prometheus/api/v1/write';

/**
 * Remote write 1.0 of Prometheus, and of what speaks like it. A status of 4xx means that the same
 * will never be taken, 5xx that it is to be sent again.
 */
export function createRemoteWriteHandler(services: Services): Handler {
  return async (request, response) => {
    try {
      const actor = await admitTo('metrics.write', services, request);
      const refusal = formRefusal(request);
      if (refusal !== undefined) {
        response.setHeader('connection', 'close');
        return sendText(response, refusal.status, `${refusal.sentence}\n`);
      }
      const batch = readWriteRequest(await readBytes(request, BODY_MIB_MAX));
      const { samples, problem } = await services.received.take(batch, actor);
      if (problem === '') response.writeHead(204).end();
      else sendText(response, 400, `${samples} samples were taken; others were not: ${problem}.\n`);
    } catch (thrown) {
      const fault = faultOf(thrown);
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
  if (method !== 'POST') return { status: 405, sentence: 'Expected POST, as remote write has it.' };
  if (headers['content-type']?.includes('io.prometheus.write.v2')) {
    return {
      status: 415,
      sentence: 'Expected remote write 1.0: set protobuf_message to prometheus.WriteRequest.',
    };
  }
  if (headers['content-encoding'] !== 'snappy') {
    return {
      status: 415,
      sentence: 'Expected Content-Encoding: snappy, as remote write 1.0 has it.',
    };
  }
  return undefined;
}

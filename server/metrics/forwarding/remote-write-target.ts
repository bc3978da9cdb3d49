import { readFile } from 'node:fs/promises';
import { networkErrorText } from '@/common/node/delivery/network-error-text';
import { type HttpResponse, requestUrl } from '@/common/node/http-client';
import { packWriteRequest } from '../prometheus/pack-write-request';
import type { WrittenSeries } from '../prometheus/series-batch';
import type { ForwardEnd, ForwardedSample, ForwardTarget } from './forward-target';

const TIMEOUT_MS = 30_000;
const RESPONSE_LENGTH_MAX = 200;

export interface RemoteWriteAddress {
  readonly url: URL;
  /** A file with the `Authorization` header value, reread for each request to allow rotation. */
  readonly authorizationFile: string | undefined;
}

export const REMOTE_WRITE_HEADERS = {
  'content-type': 'application/x-protobuf',
  'content-encoding': 'snappy',
  'x-prometheus-remote-write-version': '0.1.0',
  'user-agent': 'OpsBro',
} as const;

export async function readAuthorization(
  file: string | undefined,
): Promise<{ authorization?: string }> {
  const authorization = file === undefined ? '' : (await readFile(file, 'utf8')).trim();
  return authorization === '' ? {} : { authorization };
}

/** A remote write 1.0 receiver, such as Prometheus, Mimir, Thanos or VictoriaMetrics. */
export function createRemoteWriteTarget({
  url,
  authorizationFile,
}: RemoteWriteAddress): ForwardTarget {
  async function post(samples: readonly ForwardedSample[]): Promise<ForwardEnd> {
    const response = await requestUrl(url.href, {
      method: 'POST',
      headers: { ...REMOTE_WRITE_HEADERS, ...(await readAuthorization(authorizationFile)) },
      body: Buffer.from(packWriteRequest(seriesOf(samples))),
      timeoutMs: TIMEOUT_MS,
      truncates: true,
    });
    return outcomeOf(response);
  }

  return {
    name: url.host,
    send: (samples) =>
      post(samples).catch((error: unknown) => ({ is: 'later', reason: networkErrorText(error) })),
    close: () => undefined,
  };
}

/** Groups samples by series in time order, as receivers require. */
function seriesOf(samples: readonly ForwardedSample[]): WrittenSeries[] {
  const together = new Map<ForwardedSample['labels'], ForwardedSample[]>();
  for (const sample of samples) {
    const known = together.get(sample.labels);
    if (known === undefined) together.set(sample.labels, [sample]);
    else known.push(sample);
  }
  return [...together].map(([labels, own]) => {
    own.sort((a, b) => a.atMs - b.atMs);
    return {
      labels: Object.entries(labels).sort(([a], [b]) => (a < b ? -1 : 1)),
      times: own.map(({ atMs }) => atMs),
      values: own.map(({ value }) => value),
    };
  });
}

function outcomeOf(response: HttpResponse): ForwardEnd {
  const detail = response.text.replace(/\s+/g, ' ').trim().slice(0, RESPONSE_LENGTH_MAX);
  if (response.ok) return { is: 'taken' };
  if (response.status < 400) {
    return {
      is: 'later',
      reason: `HTTP ${response.status}: redirects are not followed; set OPSBRO_FORWARD_WRITE to the final URL`,
    };
  }
  const isLater = response.status === 429 || response.status >= 500;
  // Keep the samples until an operator fixes the credentials or URL.
  const isOurs = [401, 403, 404].includes(response.status);
  const reason = `returned HTTP ${response.status}${detail === '' ? '' : `: ${detail}`}`;
  return { is: isLater || isOurs ? 'later' : 'refused', reason };
}

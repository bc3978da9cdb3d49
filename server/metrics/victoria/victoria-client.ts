import { AppError } from '@/common/base/errors';
import { networkErrorText } from '@/common/node/delivery/network-error-text';
import { type HttpOptions, ResponseTooLarge, requestUrl } from '@/common/node/http-client';
import { REMOTE_WRITE_HEADERS, readAuthorization } from '../forwarding/remote-write-target';
import { slices } from './slices';
import type { VictoriaConfig } from './victoria-config';
import { METRIC, WriteRequest } from './write-request';

/** Longer than the default `-search.maxQueryDuration`, whose error is more useful. */
const TIMEOUT_MS = 35_000;
const RESPONSE_BYTES_MAX = 256_000_000;
const DETAIL_LENGTH_MAX = 200;
const ERROR_LENGTH_MAX = 2_000;
/**
 * The last clauses of an error about a query limit. Exports report it with HTTP 400, which is also
 * the status of a wrong path and of failed storage.
 */
const LIMIT_ERROR = /[^:]{0,200}-search\.max(?!Concurrent|Queue)[^;"]{0,200}/;
/** VictoriaMetrics looks up this many alternatives directly. With more, it scans its index. */
const NAMES_PER_SELECTOR = 20;
/** Fits the default `-search.maxQueryLen`. */
const NAMES_PER_QUERY = 400;

/** Samples in any order, possibly with repeated times. */
export interface Points {
  readonly times: number[];
  readonly values: number[];
}

export interface Aggregated extends Points {
  readonly name: string;
  readonly aggregate: string;
}

/** Adjacent windows. Each includes its start and excludes its end. */
export interface Windows {
  readonly fromMs: number;
  readonly widthMs: number;
  readonly count: number;
}

interface ExportLine {
  readonly metric: { readonly series: string };
  readonly timestamps: number[];
  readonly values: number[];
}

interface MatrixRow {
  readonly metric: { readonly series: string; readonly rollup: string };
  readonly values: readonly (readonly [seconds: number, value: string])[];
}

/**
 * Reads and writes `opsbro_sample{series="NAME"}`. Methods throw `AppError`: INVALID for a query
 * that exceeds a limit, and otherwise UNREACHABLE.
 */
export class VictoriaClient {
  readonly #config: VictoriaConfig;
  readonly #requests = new Set<AbortController>();
  #isClosed = false;

  constructor(config: VictoriaConfig) {
    this.#config = config;
  }

  /** Aborts current and future requests. */
  close(): void {
    this.#isClosed = true;
    for (const request of this.#requests) request.abort();
  }

  /** For a few samples. */
  async write(series: Iterable<readonly [name: string, points: Points]>): Promise<void> {
    for (const [name, { times, values }] of series) {
      const request = new WriteRequest(times.length);
      for (const [at, atMs] of times.entries()) {
        request.add(Buffer.from(name), atMs, values[at] as number);
        if (request.isFull) await this.send(request);
      }
      await this.send(request);
    }
  }

  /** Empties the request. */
  async send(request: WriteRequest): Promise<void> {
    if (request.isEmpty) return;
    const body = request.finish();
    await this.#post(`${this.#config.writeUrl}/api/v1/write`, {
      headers: REMOTE_WRITE_HEADERS,
      body,
    });
  }

  /** Raw samples in [fromMs, toMs) by name. */
  async export(
    names: readonly string[],
    fromMs: number,
    toMs: number,
  ): Promise<Map<string, Points>> {
    const found = new Map<string, Points>();
    if (toMs <= fromMs) return found;
    for (const some of slices(names, NAMES_PER_QUERY)) {
      const form = new URLSearchParams({ start: seconds(fromMs), end: seconds(toMs - 1) });
      for (const selector of selectorsOf(some)) form.append('match[]', selector);
      await this.#read('export', form, (text) => {
        for (const line of text.split('\n').filter(Boolean)) {
          const { metric, timestamps, values }: ExportLine = JSON.parse(line);
          const before = found.get(metric.series);
          found.set(metric.series, {
            times: before?.times.concat(timestamps) ?? timestamps,
            values: before?.values.concat(values) ?? values,
          });
        }
      });
    }
    return found;
  }

  /**
   * @param aggregates MetricsQL functions without their `_over_time`
   * @returns a point at the start of each window that has samples
   */
  async aggregate(
    names: readonly string[],
    aggregates: readonly string[],
    { fromMs, widthMs, count }: Windows,
  ): Promise<Aggregated[]> {
    const functions = aggregates.map((name) => `"${name}_over_time"`).join(',');
    const step = `${widthMs / 1000}s`;
    const found: Aggregated[] = [];
    for (const some of slices(names, NAMES_PER_QUERY)) {
      const parts = selectorsOf(some).map(
        (one) => `aggr_over_time((${functions}),${one}[${step}])`,
      );
      const form = new URLSearchParams({
        query: `union(${parts.join(',')})`,
        // A MetricsQL window includes its end instead of its start.
        start: seconds(fromMs + widthMs - 1),
        end: seconds(fromMs + count * widthMs - 1),
        step,
        // The cache would realign the steps and hide late samples.
        nocache: '1',
      });
      await this.#read('query_range', form, (text) => {
        for (const { metric, values } of JSON.parse(text).data.result as MatrixRow[]) {
          found.push({
            name: metric.series,
            aggregate: metric.rollup.replace('_over_time', ''),
            times: values.map(([end]) => Math.round(end * 1000) + 1 - widthMs),
            values: values.map(([, value]) => Number(value.replace('Inf', 'Infinity'))),
          });
        }
      });
    }
    return found;
  }

  async #read(path: string, form: URLSearchParams, parse: (text: string) => void): Promise<void> {
    const url = `${this.#config.readUrl}/api/v1/${path}`;
    // A cluster would otherwise omit the series of a failed storage node.
    form.set('deny_partial_response', '1');
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    const text = await this.#post(url, { headers, body: form.toString() });
    try {
      parse(text);
    } catch {
      throw unavailable(url, 'invalid or incomplete response');
    }
  }

  async #post(url: string, { headers, body }: HttpOptions): Promise<string> {
    const { authorizationFile } = this.#config;
    const authorization = await readAuthorization(authorizationFile).catch(() => {
      throw unavailable(url, `cannot read ${authorizationFile}`);
    });
    const request = new AbortController();
    if (this.#isClosed) request.abort();
    this.#requests.add(request);
    const timeout = AbortSignal.timeout(TIMEOUT_MS);
    const abort = (): void => request.abort(timeout.reason);
    timeout.addEventListener('abort', abort);
    const { ok, status, text } = await requestUrl(url, {
      method: 'POST',
      headers: { ...headers, ...authorization },
      body,
      signal: request.signal,
      bytesMax: RESPONSE_BYTES_MAX,
    })
      .catch((error: unknown) => {
        if (!(error instanceof ResponseTooLarge)) throw unavailable(url, networkErrorText(error));
        throw new AppError('INVALID', 'Too many samples. Select fewer series or a shorter range.');
      })
      .finally(() => {
        timeout.removeEventListener('abort', abort);
        this.#requests.delete(request);
      });
    if (ok) return text;
    // The cause comes last, after the query.
    const end = text.slice(-ERROR_LENGTH_MAX).replace(/\s+/g, ' ').trim();
    const detail = end.slice(-DETAIL_LENGTH_MAX);
    const limit = LIMIT_ERROR.exec(end)?.[0].trim();
    if (status === 422 || (status === 400 && limit !== undefined))
      throw new AppError('INVALID', `VictoriaMetrics rejected the query: ${limit ?? detail}`);
    // Proxies such as vmauth quote the credentials that they reject.
    const isSafe = authorizationFile === undefined && detail !== '';
    throw unavailable(url, `HTTP ${status}${isSafe ? `: ${detail}` : ''}`);
  }
}

function unavailable(url: string, reason: string): AppError {
  const { host } = new URL(url);
  return new AppError('UNREACHABLE', `VictoriaMetrics at ${host} is unavailable: ${reason}.`);
}

/** VictoriaMetrics truncates to milliseconds, so a fraction protects against float rounding. */
function seconds(ms: number): string {
  return ((Math.max(0, Math.ceil(ms)) + 0.2) / 1000).toFixed(4);
}

function selectorsOf(names: readonly string[]): string[] {
  return slices(names, NAMES_PER_SELECTOR).map((some) => `${METRIC}{series=~"${some.join('|')}"}`);
}

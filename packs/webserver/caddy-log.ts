import { z } from 'zod';
import { parseJson } from '@/common/base/json';
import { routeOf } from './abandoned-requests';
import type { LogEntry } from './status-reader';

/** A request without a handler has status 0 too, but ends at once. */
const ABANDONED_SECONDS = 0.1;

/** Reads a line in the json or console format. Both end with a JSON object. */
export function caddyEntry(line: string): LogEntry {
  const at = line.indexOf('{');
  const fields = Object(parseJson(line.slice(at)));
  const [, , logger = fields.logger, message = fields.msg] = line.slice(0, at).split('\t');
  // A site with an access log of its own has a suffix.
  if (logger === 'http.log.error')
    return {
      backendError: /\bdial (?:tcp|unix).{1,150}|^no upstreams available/.exec(message)?.[0],
    };
  if (/^autosaved config/.test(message ?? logger)) return { isReload: true };
  const { status, duration, request } = fields;
  if (typeof status !== 'number' || !String(logger).startsWith('http.log.access')) return {};
  const isAbandoned = status === 0 && duration >= ABANDONED_SECONDS && !request?.headers?.Upgrade;
  return { status: isAbandoned ? 499 : status, route: routeOf(`GET ${request?.uri}`) };
}

export const backendErrors = z.object({
  text: z.string(),
  runs: z.number(),
  lastMs: z.number(),
  /** The configuration was loaded after the last error, and may no longer name that backend. */
  isReloaded: z.boolean().optional(),
});
type BackendErrors = z.output<typeof backendErrors>;

/** Without an access log there is no rate, so errors count once they persist. */
const RUNS_MIN = 7;
const GAP_MS_MAX = 35_000;
const RECOVERY_MS = 120_000;

export function withBackendError(
  before: BackendErrors | undefined,
  text: string | undefined,
  atMs: number,
): BackendErrors | undefined {
  if (text !== undefined) return { text, runs: (before?.runs ?? 0) + 1, lastMs: atMs };
  const limitMs = persistentError(before) === '' ? GAP_MS_MAX : RECOVERY_MS;
  return before && atMs - before.lastMs <= limitMs ? before : undefined;
}

/** The local port that refused Caddy. While nothing listens there, silence is no recovery. */
export function refusedPort(errors: BackendErrors | undefined): number | undefined {
  const form = /^dial tcp (?:127[\d.]+|\[::1\])?:(\d+): connect: connection refused/;
  const port = errors?.isReloaded ? undefined : form.exec(persistentError(errors))?.[1];
  return port === undefined ? undefined : Number(port);
}

export function persistentError(errors: BackendErrors | undefined): string {
  return errors && errors.runs >= RUNS_MIN ? errors.text : '';
}

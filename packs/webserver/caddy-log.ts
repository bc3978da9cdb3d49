import { parseJson } from '@/common/base/json';
import { SERVICE_PROBE_AGENT } from '@/common/monitoring/service-probe';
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
  const { status, duration, request } = fields;
  if (typeof status !== 'number' || !String(logger).startsWith('http.log.access')) return {};
  if (request?.headers?.['User-Agent']?.[0] === SERVICE_PROBE_AGENT) return {};
  const isAbandoned = status === 0 && duration >= ABANDONED_SECONDS && !request?.headers?.Upgrade;
  return { status: isAbandoned ? 499 : status, route: routeOf(`GET ${request?.uri}`) };
}

import { isThisMachine } from '@/agent/collectors/network/service-address';
import { partitionTargets } from '@/agent/collectors/probe/partition-targets';
import { type ProbeTarget, readTargets } from '@/agent/collectors/probe/probe-target';
import { PROBE_TIMEOUT_MS, PROBE_TIMEOUT_MS_MAX } from '@/agent/collectors/probe/run-probes';
import { parseUrl } from '@/common/base/parse-url';

export interface ScrapeTarget {
  readonly name: string;
  readonly url: string;
  /** The target labels that Prometheus adds to each sample. */
  readonly labels: { readonly job: string; readonly instance: string };
  /** Whether a metric of this name is wanted. */
  readonly isWanted: (metric: string) => boolean;
  readonly timeoutMs: number;
}

/**
 * Parses the targets. Those that share a default name are numbered: `node`, `node-2`.
 * @param hostname replaces the ambiguous `127.0.0.1` in the `instance` label
 */
export function readScrapeTargets(
  lines: readonly string[],
  hostname: string,
): { readonly targets: ScrapeTarget[]; readonly invalid: string[] } {
  const names = new Set<string>();
  const unused = (base: string): string => {
    let name = base;
    for (let count = 2; names.has(name); count += 1) name = `${base}-${count}`;
    return name;
  };
  return partitionTargets(lines, (line) => {
    const targets = readLine(line, hostname, unused);
    for (const { name } of targets) names.add(name);
    return targets;
  });
}

/** @throws {Error} with the target and the expected format */
function readLine(
  line: string,
  hostname: string,
  unused: (name: string) => string,
): ScrapeTarget[] {
  const targets = readTargets([line], {
    parameter: 'prometheus.targets',
    options: ['job', 'keep', 'drop', 'timeout'],
    nameOf: (target) => target,
  });
  return targets.map((target) => {
    const url = urlOf(target);
    const host = url.hostname.replace(/^\[(.*)\]$/, '$1');
    const port = url.port || (url.protocol === 'https:' ? '443' : '80');
    const instance = `${isThisMachine(host) ? hostname : url.hostname}:${port}`;
    const job = target.option('job') ?? (isThisMachine(host) ? port : host);
    return {
      name: target.option('name') ?? unused(target.option('job') ?? `${url.hostname}:${port}`),
      url: url.href,
      labels: { job: job.slice(0, 120), instance: instance.slice(0, 250) },
      isWanted: wantedBy(target),
      timeoutMs: target.durationMs('timeout', {
        defaultMs: PROBE_TIMEOUT_MS,
        maxMs: PROBE_TIMEOUT_MS_MAX,
      }),
    };
  });
}

function urlOf({ target, fault }: ProbeTarget): URL {
  const text = /^\d{1,5}$/.test(target) ? `http://127.0.0.1:${target}` : target;
  const url = parseUrl(text);
  if (url === undefined || !/^https?:$/.test(url.protocol) || url.hostname === '') {
    throw fault('expected a port such as 9100, or a URL such as http://127.0.0.1:9100/metrics');
  }
  if (url.username !== '' || url.password !== '') {
    throw fault('the URL must not contain a password, because it is visible to all users');
  }
  if (url.pathname === '/') url.pathname = '/metrics';
  return url;
}

function wantedBy(target: ProbeTarget): ScrapeTarget['isWanted'] {
  const [keep, drop] = [namesOf(target, 'keep'), namesOf(target, 'drop')];
  return (metric) => (keep === undefined || keep.test(metric)) && drop?.test(metric) !== true;
}

/** `go_*,process_*` */
function namesOf({ option, fault }: ProbeTarget, name: string): RegExp | undefined {
  const text = option(name);
  if (text === undefined) return undefined;
  if (!/^[\w:*,]+$/.test(text)) {
    throw fault(`${name}=${text}: expected comma-separated metric names, such as go_*,up`);
  }
  const patterns = text.split(',').map((each) => each.replace(/\*+/g, '\\w*'));
  return new RegExp(`^(?:${patterns.join('|')})$`);
}

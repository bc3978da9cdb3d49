import { isIP } from 'node:net';
import { z } from 'zod';
import {
  type CollectContext,
  defineCollector,
  notEligible,
} from '@/agent/collectors/define-collector';
import type { Finding } from '@/agent/collectors/findings';
import type { Host } from '@/agent/collectors/host';
import { isThisMachine } from '@/agent/collectors/network/service-address';
import { probeDns } from '@/agent/collectors/probe/dns-probe';
import { fact } from '@/agent/collectors/shape';
import { parseUrl } from '@/common/base/parse-url';

const RESOLV_CONF = '/etc/resolv.conf';
/** The C library ignores further name servers; see resolv.conf(5). */
const SERVERS_MAX = 3;
const DOMAINS_MAX = 6;
const TIMEOUT_MS = 5_000;
const NO_ANSWER = 'does not answer';

/**
 * Asks the name servers of `/etc/resolv.conf` for the name of the OpsBro server. Without such a name,
 * it asks only those on this host, for `localhost`, so that no request leaves the host.
 */
export default defineCollector({
  name: 'resolver',
  summary: "Whether the host's name servers answer.",
  intervalMs: 30_000,
  timeoutMs: 15_000,
  shape: { findings: fact<Finding[]>('The resolver as a whole: name, state and text.') },
  async collect(context) {
    const { host, memory } = context;
    const text = host.tryText(RESOLV_CONF);
    const unanswered = memory.get('resolver', z.array(z.string()));
    if (host.platform !== 'linux' || (text === undefined && unanswered === undefined))
      return notEligible(`${RESOLV_CONF} not found`);
    if (!usesDns(host)) return notEligible('/etc/nsswitch.conf does not use DNS');
    const name = serverName(context);
    const listed = nameServers(text ?? '');
    const servers = listed.filter((each) => name || isOwnAddress(host, each));
    if (servers.length === 0)
      return notEligible('no name server is local, and the agent has no server name to look up');
    const names = name === undefined ? ['localhost'] : qualified(host, name, text ?? '');
    const results = await Promise.all(
      servers.map(async (server) => ({
        server,
        problem: await searchProblemOf(context, server, names),
      })),
    );
    // Name servers that have failed since the first run are the host's normal state.
    const ignored = results
      .filter(({ server, problem }) => problem !== '' && (unanswered?.includes(server) ?? true))
      .map(({ server }) => server);
    memory.set('resolver', ignored);
    const hasTimeout = results.some(
      ({ server, problem }) => problem === NO_ANSWER && !ignored.includes(server),
    );
    const data = { findings: [assess(results, ignored, listed.length)] };
    return { kind: 'data', data, ...(hasTimeout && { hasTimeout }) };
  },
});

/** @param total the number of name servers, including those that were not asked */
function assess(
  results: readonly { readonly server: string; readonly problem: string }[],
  ignored: readonly string[],
  total: number,
): Finding {
  const failing = results.filter(({ problem }) => problem !== '');
  const isTotal = failing.length === total;
  const details = failing
    .filter(({ server }) => isTotal || !ignored.includes(server))
    .map(({ server, problem }) => `name server ${server} ${problem}`)
    .join(', ');
  if (isTotal) return { name: 'DNS', state: 'critical', text: `DNS lookups fail: ${details}` };
  if (details !== '') return { name: 'DNS', state: 'warning', text: `DNS is degraded: ${details}` };
  const answering = results.filter(({ problem }) => problem === '').map(({ server }) => server);
  const state = answering.length > 0 ? 'ok' : 'skipped';
  return { name: 'DNS', state, text: `DNS queries are answered by ${answering.join(', ')}` };
}

function serverName({ agent }: CollectContext): string | undefined {
  const name = parseUrl(agent.serverUrl() ?? '')?.hostname.replace(/^\[|\]$/g, '');
  return !name || isIP(name) !== 0 || isThisMachine(name) ? undefined : name;
}

/** systemd-resolved rejects a single label that is not in /etc/hosts, so search domains apply. */
function qualified(host: Host, name: string, resolvConf: string): string[] {
  if (name.includes('.')) return [name];
  const hosts = (host.tryText('/etc/hosts') ?? '').replace(/#.*/g, '').toLowerCase().split(/\s+/);
  const search = [...resolvConf.matchAll(/^(?:search|domain)[ \t]+([^#;\n]*)/gm)].at(-1)?.[1];
  const domains = search?.match(/[^\s.]\S*/g) ?? [];
  return domains.length === 0 || hosts.includes(name)
    ? [name]
    : domains.slice(0, DOMAINS_MAX).map((domain) => `${name}.${domain}`);
}

function usesDns(host: Host): boolean {
  const sources = /^\s*hosts:([^#\n]*)/m.exec(host.tryText('/etc/nsswitch.conf') ?? '')?.[1];
  return sources === undefined || /\b(?:dns|resolve)\b/.test(sources);
}

/** Without any, the C library asks this host. */
function nameServers(text: string): string[] {
  const listed = [...text.matchAll(/^nameserver[ \t]+([^\s#;]+)/gm)]
    .map(([, address = '']) => address)
    .filter((address) => isIP(address) !== 0)
    .slice(0, SERVERS_MAX);
  return listed.length === 0 ? ['127.0.0.1'] : [...new Set(listed)];
}

function isOwnAddress(host: Host, server: string): boolean {
  return isThisMachine(server) || host.addresses().some(({ address }) => address === server);
}

const PROBLEMS: Readonly<Record<string, string>> = {
  // A name server that knows no such name is working. The name may be in /etc/hosts.
  ENOTFOUND: '',
  ENODATA: '',
  ESERVFAIL: 'returns SERVFAIL',
  EREFUSED: 'returns REFUSED',
  ECONNREFUSED: 'is unreachable or not running',
};

/** One broken search domain is not a failure of the name server. */
async function searchProblemOf(
  context: CollectContext,
  server: string,
  [first = '', ...others]: readonly string[],
): Promise<string> {
  const problem = await problemOf(context, server, first);
  if (problem === '') return '';
  const problems = await Promise.all(others.map((name) => problemOf(context, server, name)));
  return problems.includes('') ? '' : problem;
}

/** @returns empty if the name server answers */
function problemOf(
  { host, signal }: CollectContext,
  server: string,
  name: string,
): Promise<string> {
  return probeDns(
    { name, type: 'A', server, expected: [], timeoutMs: TIMEOUT_MS },
    { nowMs: () => host.nowMs(), signal },
  ).then(
    () => '',
    (error: Error) => PROBLEMS[String(Object(error.cause).code)] ?? NO_ANSWER,
  );
}

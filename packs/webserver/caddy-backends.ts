import { z } from 'zod';
import type { Host } from '@/agent/collectors/host';
import { isBigEndian, parseAddress } from '@/agent/collectors/sockets/socket-address';
import { socketLines } from '@/agent/collectors/sockets/socket-lines';
import { steadyMs } from '@/agent/collectors/steady-time';
import { DAY_MS } from '@/common/base/duration';
import { listeningPorts } from '../linux/sockets/listening';

const backend = z.object({
  text: z.string(),
  runs: z.number(),
  lastMs: z.number(),
  /** `silent`: the errors have stopped, but so may have the requests. */
  state: z.enum(['new', 'failing', 'silent', 'recovered']),
  /** The upstreams that may have meant this backend when it began to fail. */
  upstreams: z.array(z.string()).optional(),
  /** This host's connections to it at its last error. */
  connections: z.array(z.string()).optional(),
  /** It has accepted another one since. */
  hasAccepted: z.boolean().optional(),
});

/** The backends that Caddy could not connect to, by address. */
export const caddyBackends = z.record(z.string(), backend);
type Backend = z.output<typeof backend>;
export type CaddyBackends = z.output<typeof caddyBackends>;

/** Without an access log there is no rate, so errors count once they persist. */
const RUNS_MIN = 7;
const GAP_MS_MAX = 35_000;
const SILENCE_MS = 120_000;
const BACKENDS_MAX = 50;
const LOCAL_REFUSAL = /^dial tcp (?:127[\d.]+|\[::1\])?:(\d+): connect: connection refused/;
/** ESTABLISHED and TIME_WAIT. */
const CONNECTED = ['01', '06'];

/** @param errors those logged since the last run */
export function withBackendErrors(
  before: CaddyBackends | undefined,
  errors: Iterable<string>,
  atMs: number,
): CaddyBackends {
  const backends = new Map(Object.entries(before ?? {}));
  for (const [address, text] of new Map([...errors].map((each) => [addressOf(each), each]))) {
    const known = backends.get(address);
    if (known === undefined && backends.size >= BACKENDS_MAX) continue;
    const runs = (known?.runs ?? 0) + 1;
    const state = runs >= RUNS_MIN ? 'failing' : (known?.state ?? 'new');
    backends.set(address, { text, runs, state, lastMs: atMs, upstreams: known?.upstreams });
  }
  return Object.fromEntries(backends);
}

function addressOf(error: string): string {
  return /^dial \w+(?:: lookup)? (\S+?):? /.exec(error)?.[1] ?? 'upstreams';
}

/**
 * A backend recovers only with evidence. After a day without any, it is no longer checked.
 * @param configured the current upstreams; `undefined` if they are unknown
 */
export async function assessBackends(
  host: Host,
  backends: CaddyBackends,
  configured: readonly string[] | undefined,
): Promise<CaddyBackends> {
  const assessed = new Map<string, Backend>();
  for (const [address, known] of Object.entries(backends)) {
    const silentMs = steadyMs(host) - known.lastMs;
    if (silentMs > (known.state === 'new' ? GAP_MS_MAX : DAY_MS)) continue;
    if (known.runs >= RUNS_MIN)
      assessed.set(address, await assess(host, address, known, configured));
    else assessed.set(address, silentMs > GAP_MS_MAX ? { ...known, runs: 0 } : known);
  }
  return Object.fromEntries(assessed);
}

async function assess(
  host: Host,
  address: string,
  known: Backend,
  configured: readonly string[] | undefined,
): Promise<Backend> {
  const current = await connectionsTo(host, address);
  const {
    text,
    lastMs,
    connections = current,
    upstreams = candidates(address, configured),
  } = known;
  // Old connections to a host that has vanished stay established.
  const hasAccepted = known.hasAccepted || current.some((each) => !connections.includes(each));
  const next = { ...known, connections, upstreams, hasAccepted };
  if (steadyMs(host) - lastMs <= SILENCE_MS) return next;
  const isRemoved =
    upstreams.length > 0 &&
    [address, ...upstreams].every((each) => configured?.includes(each) === false);
  return isRemoved || ((await isListening(host, address, text)) ?? hasAccepted)
    ? { text, lastMs: steadyMs(host), runs: 0, state: 'recovered' }
    : { ...next, state: 'silent' };
}

/** An error has the resolved address, whereas an upstream may have a name. */
function candidates(address: string, upstreams: readonly string[] = []): string[] {
  const port = /:\d+$/.exec(address)?.[0];
  const exact = upstreams.filter(
    (each) => [address, `unix/${address}`].includes(each) || each.startsWith(`${address}:`),
  );
  return exact.length > 0 ? exact : upstreams.filter((each) => each.endsWith(port ?? ''));
}

/** @returns `undefined` unless the error was that nothing listened on this host */
async function isListening(
  host: Host,
  address: string,
  error: string,
): Promise<boolean | undefined> {
  const port = LOCAL_REFUSAL.exec(error)?.[1];
  if (port !== undefined) return (await listeningPorts(host)).has(Number(port));
  if (!/^dial unix .*(?:connection refused|no such file or directory)$/.test(error))
    return undefined;
  const sockets = await socketLines(host, '/proc/net/unix', () => true);
  return host.exists(address) && sockets.some((line) => line.endsWith(` ${address}`));
}

/** The local ends of this host's TCP connections to an address. */
async function connectionsTo(host: Host, address: string): Promise<string[]> {
  const [, ip, port] = /^\[?(.+?)\]?:(\d+)$/.exec(address) ?? [];
  if (ip === undefined) return [];
  const lines = await socketLines(host, `/proc/net/tcp${ip.includes(':') ? 6 : ''}`, () => true);
  return lines.flatMap((line) => {
    const [, local = '', remote = '', state = ''] = line.trim().split(/\s+/, 4);
    const [ipHex = '', portHex = ''] = remote.split(':');
    const isMatch =
      CONNECTED.includes(state) &&
      Number.parseInt(portHex, 16) === Number(port) &&
      parseAddress(ipHex, isBigEndian(host.arch)) === ip;
    return isMatch ? local : [];
  });
}

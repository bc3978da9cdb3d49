import type { Host } from '@/agent/collectors/host';
import { perHost } from '../per-host';
import { RecentIncrease } from '../recent-increase';

interface UnitFailures {
  readonly failed: string[];
  readonly crashLooping: string[];
}

const UNITS = '/run/systemd/units';
const LOOP_WINDOW_MS = 15 * 60_000;
const LOOP_RESTARTS = 3;

const history = perHost(() => ({
  invocations: new Map<string, string | undefined>(),
  restarts: new Map<string, { readonly counter: RecentIncrease; readonly readMs: number }>(),
}));

/** @returns `undefined` if systemctl fails */
export async function unitFailures(
  host: Host,
  signal: AbortSignal,
): Promise<UnitFailures | undefined> {
  const systemctl = async (...words: string[]) => {
    const exit = await host.run(['systemctl', ...words], { timeoutMs: 5_000, signal });
    return exit.is === 'ended' && exit.code === 0 ? exit.stdout : undefined;
  };
  const list = await systemctl(
    'list-units',
    '--state=failed,auto-restart',
    '--plain',
    '--no-legend',
    '--full',
  );
  if (list === undefined) return undefined;
  const rows = [...list.matchAll(/^[* ]*(\S+) +\S+ +(\S+)/gm)];
  const inState = (wanted: string) =>
    rows.flatMap(([, name = '', state]) => (state === wanted ? [name] : []));
  // Reading properties is expensive for systemd, so only services that started again are queried.
  const suspects = [...new Set([...inState('activating'), ...newInvocations(host)])];
  const properties =
    suspects.length === 0
      ? ''
      : await systemctl('show', '--property=Id,NRestarts', '--', ...suspects);
  if (properties === undefined) return undefined;
  return { failed: inState('failed'), crashLooping: crashLoops(host, properties) };
}

function newInvocations(host: Host): string[] {
  const state = history(host);
  const before = state.invocations;
  const links = host.list(UNITS).filter((name) => /^invocation:.*\.service$/.test(name));
  state.invocations = new Map(
    links.map((link) => [link.slice('invocation:'.length), host.readLink(`${UNITS}/${link}`)]),
  );
  return [...state.invocations]
    .filter(([name, id]) => before.get(name) !== id)
    .map(([name]) => name);
}

/** NRestarts counts only automatic restarts, not those by an operator or a timer. */
function crashLoops(host: Host, properties: string): string[] {
  const { restarts, invocations } = history(host);
  const nowMs = host.nowMs();
  for (const block of properties.split('\n\n')) {
    const name = /^Id=(.+)/m.exec(block)?.[1];
    const count = /^NRestarts=(\d+)/m.exec(block)?.[1];
    // A getty restarts after every logout.
    if (name === undefined || count === undefined || name.includes('getty')) continue;
    const counter = restarts.get(name)?.counter ?? new RecentIncrease(LOOP_WINDOW_MS);
    counter.record(nowMs, Number(count));
    restarts.set(name, { counter, readMs: nowMs });
  }
  for (const [name, { readMs }] of restarts) {
    if (!invocations.has(name) && nowMs - readMs > LOOP_WINDOW_MS) restarts.delete(name);
  }
  return [...restarts]
    .filter(([, { counter }]) => counter.total(nowMs) >= LOOP_RESTARTS)
    .map(([name]) => name);
}

import type { Host } from '@/agent/collectors/host';
import { programOutput } from '@/agent/collectors/service/program-output';
import { perHost } from '../per-host';

const PROPERTIES = [
  ...['Id', 'SubState', 'Type', 'Restart', 'NRestarts', 'Result', 'ExecMainCode', 'ExecMainStatus'],
  ...['UnitFileState', 'FragmentPath', 'SourcePath', 'TriggeredBy', 'StopWhenUnneeded'],
] as const;

type Properties = Readonly<Partial<Record<(typeof PROPERTIES)[number], string>>>;

/** A failed unit, or a service that is running, starting or stopping. */
export interface Unit {
  readonly name: string;
  /** Such as `active`, `activating` or `failed`, which includes a long wait for a restart. */
  readonly state: string;
  /** How long the agent has seen this invocation in this state; 0 at first. */
  readonly unchangedMs: number;
  readonly properties: Properties;
}

interface Reading {
  readonly mark: string;
  readonly atMs: number;
  readonly properties: Properties;
}

const STATES = '--state=failed,activating,deactivating,reloading,running';
/** Scopes belong to sessions and containers. */
const TYPES = '--type=service,mount,automount,swap,socket,timer,path';
const history = perHost(() => new Map<string, Reading>());

/** @returns `undefined` if systemctl fails */
export async function readUnits(host: Host, signal: AbortSignal): Promise<Unit[] | undefined> {
  const systemctl = (...words: string[]) =>
    programOutput(host, ['systemctl', ...words], { timeoutMs: 7_000, signal }).catch(
      () => undefined,
    );
  const list = await systemctl('list-units', STATES, TYPES, '--plain', '--no-legend', '--full');
  if (list === undefined) return undefined;
  const rows = [...list.matchAll(/^[* ]*(\S+) +\S+ +(\S+)/gm)]
    .map(([, name = '', state = '']) => ({ name, state }))
    .filter(({ name, state }) => state !== 'active' || name.endsWith('.service'))
    .filter(({ name }) => !name.startsWith('opsbro-run-'))
    .map((row) => ({
      ...row,
      mark: `${row.state} ${host.readLink(`/run/systemd/units/invocation:${row.name}`)}`,
    }));
  const known = history(host);
  // Reading properties is expensive for systemd, so units are queried only when they change.
  const changed = rows.filter(
    ({ name, state, mark }) => state === 'activating' || known.get(name)?.mark !== mark,
  );
  const names = changed.map(({ name }) => name);
  const shown =
    names.length === 0 ? '' : await systemctl('show', `--property=${PROPERTIES}`, '--', ...names);
  if (shown === undefined) return undefined;
  const fresh = parseProperties(shown);
  const before = new Map(known);
  const nowMs = host.nowMs();
  known.clear();
  return rows.map(({ name, state, mark }) => {
    const last = before.get(name);
    const atMs = last?.mark === mark ? last.atMs : nowMs;
    const properties = fresh.get(name) ?? last?.properties ?? {};
    known.set(name, { mark, atMs, properties });
    const isDown = last !== undefined && stillAwaitsRestart(last.properties, properties);
    return { name, state: isDown ? 'failed' : state, unchangedMs: nowMs - atMs, properties };
  });
}

/** systemd reports a crashed service as activating for the whole of its RestartSec. */
function stillAwaitsRestart(before: Properties, now: Properties): boolean {
  const awaits = ({ SubState, Result }: Properties): boolean =>
    SubState === 'auto-restart' && Result !== 'success';
  return awaits(before) && awaits(now) && before.NRestarts === now.NRestarts;
}

function parseProperties(text: string): ReadonlyMap<string | undefined, Properties> {
  const blocks = text
    .split('\n\n')
    .map(
      (block): Properties =>
        Object.fromEntries(
          [...block.matchAll(/^(\w+)=(.*)$/gm)].map(([, key, value]) => [key, value]),
        ),
    );
  return new Map(blocks.map((block) => [block.Id, block]));
}

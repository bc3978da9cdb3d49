import type { Host } from '@/agent/collectors/host';
import { programOutput } from '@/agent/collectors/service/program-output';
import { perHost } from '../per-host';

const PROPERTIES = [
  ...['Id', 'SubState', 'Type', 'Restart', 'NRestarts', 'Result', 'ExecMainCode', 'ExecMainStatus'],
  ...['UnitFileState', 'FragmentPath', 'SourcePath', 'TriggeredBy', 'StopWhenUnneeded'],
  ...[
    'CanReload',
    'ReloadResult',
    'ActiveEnterTimestampMonotonic',
    'InactiveExitTimestampMonotonic',
  ],
] as const;

type Properties = Readonly<Partial<Record<(typeof PROPERTIES)[number], string>>>;

/** A unit that is active, starting, stopping, failed or invalid. */
export interface Unit {
  readonly name: string;
  /** Such as `active`, `activating` or `failed`, which includes a long wait for a restart. */
  readonly state: string;
  /** Such as `running` or `exited`. */
  readonly subState: string;
  /** Such as `loaded` or `bad-setting`. */
  readonly loadState: string;
  /** How long the agent has seen this invocation in this state; 0 at first. */
  readonly unchangedMs: number;
  /** Empty for active units other than services. */
  readonly properties: Properties;
}

interface Reading {
  readonly mark: string;
  readonly atMs: number;
  readonly properties: Properties;
}

const STATES =
  '--state=failed,activating,deactivating,reloading,refreshing,active,bad-setting,error';
/** Scopes belong to sessions and containers. */
const TYPES = '--type=service,mount,automount,swap,socket,timer,path';
const history = perHost(() => new Map<string, Reading>());
const reloads = perHost(() => ({ mark: '' }));
const RELOADS_MS_MAX = 10 * 60_000;

/** @throws {Error} if systemctl fails */
export async function readUnits(host: Host, signal: AbortSignal): Promise<Unit[]> {
  const systemctl = (...words: string[]) =>
    programOutput(host, ['systemctl', ...words], { timeoutMs: 7_000, signal });
  const reloadMark = reloadMarkOf(host);
  const list = await systemctl('list-units', STATES, TYPES, '--plain', '--no-legend', '--full');
  const rows = [...list.matchAll(/^[* ]*(\S+) +(\S+) +(\S+) +(\S+)/gm)]
    .map(([, name = '', loadState = '', state = '', subState = '']) => {
      const isQueried = state !== 'active' || name.endsWith('.service');
      const invocation = isQueried && host.readLink(`/run/systemd/units/invocation:${name}`);
      const mark = `${loadState} ${state} ${invocation}`;
      return { name, loadState, state, subState, isQueried, mark };
    })
    .filter(({ name }) => !name.startsWith('opsbro-run-'));
  const known = history(host);
  const mayHaveReloaded = (name: string): boolean =>
    reloads(host).mark !== reloadMark && known.get(name)?.properties.CanReload === 'yes';
  // Reading properties is expensive for systemd, so units are queried only when they change.
  const changed = rows.filter(
    ({ name, state, mark, isQueried }) =>
      isQueried &&
      (state === 'activating' || known.get(name)?.mark !== mark || mayHaveReloaded(name)),
  );
  const names = changed.map(({ name }) => name);
  const shown =
    names.length === 0 ? '' : await systemctl('show', `--property=${PROPERTIES}`, '--', ...names);
  reloads(host).mark = reloadMark;
  const fresh = parseProperties(shown);
  const before = new Map(known);
  const nowMs = host.nowMs();
  known.clear();
  return rows.map(({ name, loadState, state, subState, mark }) => {
    const last = before.get(name);
    const atMs = last?.mark === mark ? last.atMs : nowMs;
    const properties = fresh.get(name) ?? last?.properties ?? {};
    known.set(name, { mark, atMs, properties });
    const isDown = last !== undefined && stillAwaitsRestart(last.properties, properties);
    const unchangedMs = nowMs - atMs;
    return { name, loadState, state: isDown ? 'failed' : state, subState, unchangedMs, properties };
  });
}

export function isInvalid({ loadState }: Unit): boolean {
  return loadState === 'bad-setting' || loadState === 'error';
}

/** Whether it has failed, is starting or stopping, or is a service with a process. */
export function isRunningOrFailed({ name, loadState, state, subState }: Unit): boolean {
  // systemd marks an active timer, socket or path unit as failed when it is masked or removed.
  if (/^(?:masked|not-found)$/.test(loadState) && /\.(?:timer|socket|path|automount)$/.test(name))
    return false;
  if (state !== 'active') return state !== 'inactive';
  return name.endsWith('.service') && subState !== 'exited';
}

/**
 * Changes when a unit may have been reloaded, of which systemd leaves no trace in any file.
 * A reload command is a child of process 1, and adds to its `cminflt` on exit; see proc_pid_stat(5).
 */
function reloadMarkOf(host: Host): string {
  const childFaults = host.tryText('/proc/1/stat')?.split(') ').at(-1)?.split(' ')[8];
  return `${childFaults} ${Math.floor(host.nowMs() / RELOADS_MS_MAX)}`;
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

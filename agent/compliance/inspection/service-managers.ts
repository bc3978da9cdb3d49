import { setTimeout as sleep } from 'node:timers/promises';
import type { PluginExit } from '@/agent/platform/plugin-process';
import { AppError } from '@/common/base/errors';
import { systemClock } from '@/common/node/system-clock';
import type { FileReader } from '../files/file-reader';

/** A service's status, independent of the init system. */
export interface ServiceFacts {
  readonly isThere: boolean;
  readonly isRunning: boolean;
  readonly isEnabled: boolean;
  /** The unit's own name, if it was looked up by an alias. */
  readonly realName?: string | undefined;
  /** It is enabled only until a reboot, or only some of its sockets and timers are. */
  readonly isPartlyEnabled?: boolean;
  /** It exited and is being restarted, or crashed under OpenRC, so it is neither running nor stopped. */
  readonly isRestarting?: boolean;
  /** Known only to systemd. `pid` is 0 without a main process, and `result` is why the last one ended. */
  readonly process?: { readonly pid: number; readonly restarts: number; readonly result: string };
  /** Set for a unit that cannot be enabled or disabled: the units that start it, if any. */
  readonly startedBy?: string | undefined;
  /** The sockets, timers and paths that start it on demand. A masked unit has none. */
  readonly triggers?: readonly string[];
  /** Its socket with Accept=yes, which starts an instance of its template for each connection. */
  readonly instanceSocket?: string | undefined;
  /** Its name on the system bus, unless it is masked, and the unit names that refer to it. */
  readonly bus?: { readonly name: string; readonly units: readonly string[] } | undefined;
  /** An OpenRC runlevel before `default` that starts it. */
  readonly earlyRunlevel?: string | undefined;
  /** systemd rejects its unit file. */
  readonly isInvalid?: boolean;
  /** The service manager's own term, such as `failed` or `masked`. */
  readonly runs: string;
  readonly starts: string;
  readonly manager: ServiceManager;
}

export type ServiceVerb = 'start' | 'stop' | 'enable' | 'disable';

interface ServiceSight {
  readonly files: FileReader;
  /** Runs a read-only command. */
  readonly ask: (words: readonly string[]) => Promise<PluginExit>;
}

/** A service manager, detected by the state that it creates at boot. */
export interface ServiceManager {
  readonly name: string;
  readonly sign: string;
  /** @throws {AppError} INVALID if the manager cannot be queried */
  facts(name: string, sight: ServiceSight): Promise<ServiceFacts>;
  /** The command lines for an action, in order. */
  commands(verb: ServiceVerb, name: string): readonly (readonly string[])[];
}

const ENABLED = /^(?:enabled|static|alias)$/;
const PROPERTIES =
  '--property=Id,LoadState,ActiveState,SubState,NRestarts,MainPID,Result,UnitFileState,SourcePath,WantedBy,RequiredBy,TriggeredBy,Accept,BusName,Names,Job';
const JOB_WAIT_MS = 10_000;
const JOB_POLL_MS = 500;

const systemd: ServiceManager = {
  name: 'systemd',
  sign: '/run/systemd/system',
  async facts(name, { ask }) {
    const unit = /\.[a-z]+$/.test(name) ? name : `${name}.service`;
    // systemd does not list such a socket as a trigger. The service itself may not even exist.
    const socket = /^([^@]+)\.service$/.exec(unit)?.[1]?.concat('.socket');
    const shown = await showSettled(socket ? [socket, unit] : [unit], ask);
    const text = lastUnitOf(shown);
    const [, id = unit] = /^Id=(.+)$/m.exec(text) ?? [];
    const facts = {
      ...unitFacts(text),
      realName: id === unit ? undefined : id,
      instanceSocket: /^Accept=yes$/m.test(shown) ? socket : undefined,
    };
    return facts.starts === 'indirect' ? { ...facts, ...(await indirectFacts(id, ask)) } : facts;
  },
  commands: (verb, name) => [['systemctl', verb, '--', name]],
};

/**
 * A unit is briefly inactive during a restart, so this waits for the last unit's pending job.
 * A job that takes too long leaves the status as systemd shows it.
 */
async function showSettled(units: readonly string[], ask: ServiceSight['ask']): Promise<string> {
  const deadlineMs = systemClock.nowMs() + JOB_WAIT_MS;
  for (;;) {
    const shown = await systemctl(['show', PROPERTIES], units, ask);
    const text = lastUnitOf(shown);
    const isPending =
      /^Job=[1-9]/m.test(text) && /^ActiveState=(?:inactive|deactivating|failed)$/m.test(text);
    if (!isPending || systemClock.nowMs() >= deadlineMs) return shown;
    await sleep(JOB_POLL_MS);
  }
}

function lastUnitOf(shown: string): string {
  return shown.trim().split('\n\n').at(-1) ?? '';
}

async function systemctl(
  words: readonly string[],
  units: readonly string[],
  ask: ServiceSight['ask'],
): Promise<string> {
  const end = await ask(['systemctl', ...words, '--', ...units]);
  if (end.is === 'ended' && end.code === 0) return end.stdout;
  const reason = end.is === 'failed' ? end.reason : end.stderr.trim();
  throw new AppError('INVALID', `systemctl ${words[0]} ${units.at(-1)} failed: ${reason}`);
}

/** An indirect unit is enabled through the units in its `Also=`, such as its socket. */
async function indirectFacts(
  unit: string,
  ask: ServiceSight['ask'],
): Promise<Partial<ServiceFacts>> {
  const stem = unit.replace(/\.\w+$/, '');
  const [prefix, instance = ''] = stem.split('@');
  const specifiers: Record<string, string | undefined> = {
    '%N': stem,
    '%p': prefix,
    '%i': instance,
  };
  const text = (await systemctl(['cat'], [unit], ask))
    .replaceAll('\\\n', ' ')
    .replace(/%./g, (token) => specifiers[token] ?? token);
  const others = [...text.matchAll(/^\s*Also\s*=(.*)/gm)].flatMap(
    ([, list]) => list?.match(/\S+/g) ?? [],
  );
  const states: (readonly [unit: string, state: string])[] = [];
  for (const other of others) {
    const { starts } = unitFacts(await systemctl(['show', PROPERTIES], [other], ask));
    if (/^(?:enabled|disabled)/.test(starts)) states.push([other, starts]);
  }
  if (states.length === 0) return {};
  return {
    isEnabled: states.every(([, state]) => state === 'enabled'),
    isPartlyEnabled: states.some(([, state]) => state === 'enabled'),
    starts: `indirect (${states.map((pair) => pair.join(' is ')).join(', ')})`,
  };
}

/** @param text the output of `systemctl show`, one property per line */
export function unitFacts(text: string): ServiceFacts {
  const of = (property: string) => new RegExp(`^${property}=(.*)$`, 'm').exec(text)?.[1] ?? '';
  const [runs, starts] = [of('ActiveState'), of('UnitFileState')];
  const isRestarting =
    runs === 'activating' &&
    (of('SubState').includes('auto-restart') || Number(of('NRestarts')) > 0);
  const startedBy = `${of('WantedBy')} ${of('RequiredBy')}`.trim();
  const isStarted = `${startedBy}${of('TriggeredBy')}` !== '';
  // Of generated units, systemctl can enable and disable only System V scripts.
  const isFixed =
    starts === 'static' || (starts === 'generated' && !of('SourcePath').includes('/init.d/'));
  return {
    isThere: of('LoadState') !== 'not-found',
    isRestarting,
    process: {
      pid: Number(of('MainPID')),
      restarts: Number(of('NRestarts')),
      result: of('Result'),
    },
    isRunning: !isRestarting && ['active', 'activating', 'reloading'].includes(runs),
    isEnabled: ['generated', 'indirect'].includes(starts) ? isStarted : ENABLED.test(starts),
    isPartlyEnabled: starts === 'enabled-runtime',
    startedBy: isFixed ? startedBy : undefined,
    triggers: of('LoadState') === 'masked' ? [] : (of('TriggeredBy').match(/\S+/g) ?? []),
    bus:
      of('BusName') === '' || of('LoadState') === 'masked'
        ? undefined
        : { name: of('BusName'), units: of('Names').split(' ') },
    isInvalid: ['bad-setting', 'error'].includes(of('LoadState')),
    runs: isRestarting ? 'restarting' : runs,
    starts,
    manager: systemd,
  };
}

function factsOf(
  manager: ServiceManager,
  [isThere, isRunning, isEnabled]: readonly [boolean, boolean, boolean],
): ServiceFacts {
  const runs = isRunning ? 'active' : 'inactive';
  return {
    isThere,
    isRunning,
    isEnabled,
    runs,
    starts: isEnabled ? 'enabled' : 'disabled',
    manager,
  };
}

const OPENRC_CRASHED = 32;

const openrc: ServiceManager = {
  name: 'OpenRC',
  sign: '/run/openrc/softlevel',
  async facts(name, { files, ask }) {
    const has = async (path: string) => (await files.facts(path)) !== undefined;
    const isStarted = await has(`/run/openrc/started/${name}`);
    const facts = factsOf(openrc, [
      await has(`/etc/init.d/${name}`),
      isStarted,
      await has(`/etc/runlevels/default/${name}`),
    ]);
    let earlyRunlevel: string | undefined;
    for (const level of ['boot', 'sysinit'])
      if (await has(`/etc/runlevels/${level}/${name}`)) earlyRunlevel = level;
    // A service stays marked as started after its process has died.
    const end = isStarted ? await ask(['rc-service', name, 'status']) : undefined;
    const hasCrashed = end?.is === 'ended' && end.code === OPENRC_CRASHED;
    const crash = { isRunning: false, isRestarting: true, runs: 'crashed', manager: afterCrash };
    return { ...facts, earlyRunlevel, ...(hasCrashed && crash) };
  },
  commands(verb, name) {
    if (verb === 'enable') return [['rc-update', 'add', name, 'default']];
    if (verb === 'disable') return [['rc-update', 'delete', name, 'default']];
    return [['rc-service', name, verb]];
  },
};

/** OpenRC ignores `start` while a service is marked as started. */
const afterCrash: ServiceManager = {
  ...openrc,
  commands: (verb, name) =>
    verb === 'start' ? [['rc-service', name, 'restart']] : openrc.commands(verb, name),
};

const init: ServiceManager = {
  name: 'System V init',
  sign: '/etc/init.d',
  async facts(name, { files, ask }) {
    const isThere = (await files.facts(`/etc/init.d/${name}`)) !== undefined;
    const starts = await Promise.all(
      ['2', '3', '4', '5'].map((level) => files.names(`/etc/rc${level}.d`)),
    );
    const isEnabled = starts.flat().some((link) => /^S\d\d/.test(link) && link.slice(3) === name);
    // LSB init scripts report status by exit code: 0 means running.
    const end = isThere ? await ask([`/etc/init.d/${name}`, 'status']) : undefined;
    // A script that cannot be executed belongs to a disabled service.
    if (end?.is === 'failed' && !/EACCES|ENOENT/.test(end.reason))
      throw new AppError('INVALID', `/etc/init.d/${name} status failed: ${end.reason}`);
    const isRunning = end?.is === 'ended' && end.code === 0;
    return factsOf(init, [isThere, isRunning, isEnabled]);
  },
  commands(verb, name) {
    if (verb === 'start' || verb === 'stop') return [[`/etc/init.d/${name}`, verb]];
    // A service that was never enabled has no links to enable yet.
    const links = verb === 'enable' ? [['update-rc.d', name, 'defaults']] : [];
    return [...links, ['update-rc.d', name, verb]];
  },
};

/** Debian also has System V scripts under systemd, so System V is tried last. */
const MANAGERS = [systemd, openrc, init];

export async function findServiceManager(files: FileReader): Promise<ServiceManager | undefined> {
  for (const manager of MANAGERS) {
    if ((await files.facts(manager.sign)) !== undefined) return manager;
  }
  return undefined;
}

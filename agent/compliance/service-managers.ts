import type { PluginExit } from '@/agent/platform/plugin-process';
import { AppError } from '@/common/base/errors';
import type { FileReader } from './files/file-reader';

/** A service's status, independent of the init system. */
export interface ServiceFacts {
  readonly isThere: boolean;
  readonly isRunning: boolean;
  readonly isEnabled: boolean;
  /** It exited and is being restarted, so it is neither running nor stopped. */
  readonly isRestarting?: boolean;
  /** Set for a unit that cannot be enabled or disabled: the units that start it, if any. */
  readonly startedBy?: string | undefined;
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

const ENABLED = /^(?:enabled|static|alias|indirect|generated)$/;

const systemd: ServiceManager = {
  name: 'systemd',
  sign: '/run/systemd/system',
  async facts(name, { ask }) {
    const unit = /\.[a-z]+$/.test(name) ? name : `${name}.service`;
    const what =
      '--property=LoadState,ActiveState,SubState,NRestarts,UnitFileState,WantedBy,RequiredBy';
    const end = await ask(['systemctl', 'show', what, '--', unit]);
    if (end.is === 'ended' && end.code === 0) return unitFacts(end.stdout);
    const reason = end.is === 'failed' ? end.reason : end.stderr.trim();
    throw new AppError('INVALID', `systemctl show ${unit} failed: ${reason}`);
  },
  commands: (verb, name) => [['systemctl', verb, '--', name]],
};

/** @param text the output of `systemctl show`, one property per line */
export function unitFacts(text: string): ServiceFacts {
  const of = (property: string) => new RegExp(`^${property}=(.*)$`, 'm').exec(text)?.[1] ?? '';
  const [runs, starts] = [of('ActiveState'), of('UnitFileState')];
  const isRestarting =
    runs === 'activating' &&
    (of('SubState').includes('auto-restart') || Number(of('NRestarts')) > 0);
  return {
    isThere: of('LoadState') !== 'not-found',
    isRestarting,
    isRunning: !isRestarting && ['active', 'activating', 'reloading'].includes(runs),
    isEnabled: ENABLED.test(starts),
    startedBy: starts === 'static' ? `${of('WantedBy')} ${of('RequiredBy')}`.trim() : undefined,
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

const openrc: ServiceManager = {
  name: 'OpenRC',
  sign: '/run/openrc/softlevel',
  async facts(name, { files }) {
    const has = async (path: string) => (await files.facts(path)) !== undefined;
    return factsOf(openrc, [
      await has(`/etc/init.d/${name}`),
      await has(`/run/openrc/started/${name}`),
      await has(`/etc/runlevels/default/${name}`),
    ]);
  },
  commands(verb, name) {
    if (verb === 'enable') return [['rc-update', 'add', name, 'default']];
    if (verb === 'disable') return [['rc-update', 'delete', name, 'default']];
    return [['rc-service', name, verb]];
  },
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

import {
  type CollectContext,
  type CollectorParameters,
  type MissingConfiguration,
  type NotEligible,
  notEligible,
} from '../define-collector';
import type { Host } from '../host';
import { isThisMachine, type ServiceAddress } from '../network/service-address';
import { steadyMs } from '../steady-time';
import { isEnabled } from './enabled-services';
import { expireProcesses, isRunning, processesOf } from './running-programs';
import { type KnownService, recallService, rememberService } from './service-memory';

export type ServiceContext = Pick<CollectContext, 'host' | 'parameters' | 'memory'>;

export interface ServicePresence {
  readonly pack: string;
  /** The display name. */
  readonly name: string;
  /** Process names, truncated to fifteen characters as by the kernel. */
  readonly programs: readonly string[];
  /** A command-line word that identifies the process if its program name does not. */
  readonly commandWord?: string;
  /** The programs that its package installs. Default: `programs`. */
  readonly executables?: readonly string[];
  /** Where they are, besides the standard directories. */
  readonly directories?: (host: Host) => readonly string[];
  /** The names of its systemd units or init scripts. Default: the units in `pack.yaml`. */
  readonly services?: readonly string[];
}

/** How long a service stays expected if it is not on the host itself, such as in a container. */
const MISSED_MS = 3_600_000;
/** The retry delay after a rejection, because each attempt adds a line to the service's log. */
const REFUSED_MS = 60_000;

interface Refused {
  readonly atMs: number;
  readonly mainProcess: string;
  readonly parameters: CollectorParameters;
  readonly outcome: MissingConfiguration;
}

/** Detects whether a service is on this host without connecting to it, and remembers it. */
export class ServiceWatch {
  readonly #signs: ServicePresence;
  readonly #refused = new WeakMap<Host, Refused>();

  constructor(signs: ServicePresence) {
    this.#signs = signs;
  }

  /** @returns the reason to skip the query; otherwise `undefined` */
  absence(context: ServiceContext, address: ServiceAddress): NotEligible | undefined {
    const { host, memory } = context;
    const { pack, name, programs } = this.#signs;
    if (isRemote(address) || host.platform !== 'linux') return undefined;
    if (this.isExpected(context) || this.runs(host)) return undefined;
    if ('path' in address && host.exists(address.path)) return undefined;
    if (recallService(memory, pack)?.state === 'forgotten')
      return notEligible(`${name} is not running, and was forgotten`);
    return notEligible(
      `${name} not found: no process ${programs.join(' or ')} is running, and no service ${this.#units(context).join(' or ')} is enabled`,
    );
  }

  /**
   * Whether no response is an error: the service is remote, enabled or has responded before, and
   * was neither uninstalled nor forgotten.
   */
  isExpected(context: ServiceContext, address?: ServiceAddress): boolean {
    if (address !== undefined && isRemote(address)) return true;
    const { host, memory } = context;
    const known = recallService(memory, this.#signs.pack);
    if (known?.state === 'forgotten') return false;
    if (known?.wasInstalled && !this.#isInstalled(host)) return false;
    if (known?.state === 'seen' && steadyMs(host) < (known.untilMs ?? Number.POSITIVE_INFINITY))
      return true;
    if (!this.#units(context).some((service) => isEnabled(host, service))) return false;
    if (known === undefined) this.#remember(context, { state: 'enabled', hadMetrics: false });
    return true;
  }

  /** Lets the further collectors of a pack skip the search that its main one has made. */
  undetected({ host, memory, parameters }: ServiceContext): NotEligible | undefined {
    const { pack, name } = this.#signs;
    const isLocal = host.platform === 'linux' && isThisMachine(parameters.text('host'));
    if (!isLocal || recallService(memory, pack) !== undefined || this.runs(host)) return undefined;
    return notEligible(`${name} not found`);
  }

  answered(context: ServiceContext, hadMetrics = true): void {
    const { host } = context;
    const known = recallService(context.memory, this.#signs.pack);
    // The cached process list can miss a service that has just restarted.
    const wasPermanent = known?.state === 'seen' && known.untilMs === undefined;
    const untilMs = wasPermanent || this.runsOnHost(host) ? undefined : steadyMs(host) + MISSED_MS;
    this.#remember(context, { state: 'seen', hadMetrics, untilMs });
  }

  /** Records that the service is up without metrics, a problem if it had them or has credentials. */
  withoutMetrics(context: ServiceContext, outcome: MissingConfiguration): MissingConfiguration {
    const hadMetrics = recallService(context.memory, this.#signs.pack)?.hadMetrics ?? false;
    this.answered(context, hadMetrics);
    const { reason } = outcome;
    return {
      ...outcome,
      facts:
        hadMetrics || context.parameters.hasCredentials ? { problem: reason } : { limited: reason },
    };
  }

  refused({ host, parameters }: ServiceContext, outcome: MissingConfiguration): void {
    const mainProcess = this.#mainProcess(host);
    this.#refused.set(host, { atMs: host.nowMs(), mainProcess, parameters, outcome });
  }

  /** The cached rejection, until a retry is due or the parameters or the process change. */
  refusal({ host, parameters }: ServiceContext): MissingConfiguration | undefined {
    const last = this.#refused.get(host);
    const isFresh = last !== undefined && host.nowMs() - last.atMs < REFUSED_MS;
    if (isFresh && last.parameters === parameters && last.mainProcess === this.#mainProcess(host))
      return last.outcome;
    this.#refused.delete(host);
    return undefined;
  }

  runs(host: Host): boolean {
    return this.#pids(host).length > 0;
  }

  /** As `runs`, but also finds a process that has started since the last scan. */
  runsNow(host: Host): boolean {
    if (this.runs(host)) return true;
    expireProcesses(host);
    return this.runs(host);
  }

  /** Whether it runs outside a container, where a process has one PID per namespace. */
  runsOnHost(host: Host): boolean {
    return this.#pids(host).some(
      (pid) => !/^NSpid:\t\d+\t/m.test(host.tryText(`/proc/${pid}/status`) ?? ''),
    );
  }

  #units({ parameters }: ServiceContext): string[] {
    const units = this.#signs.services ?? parameters.service?.units ?? [];
    return units.filter((unit) => !unit.endsWith('@'));
  }

  #pids(host: Host): string[] {
    const { programs, commandWord } = this.#signs;
    const pids = processesOf(host, programs);
    if (commandWord === undefined) return pids;
    return pids.filter((pid) => host.tryText(`/proc/${pid}/cmdline`)?.includes(commandWord));
  }

  /** Changes when the service exits, restarts or is suspended. */
  #mainProcess(host: Host): string {
    const pid = String(Math.min(...this.#pids(host).map(Number)));
    return isRunning(host, pid) ? pid : '';
  }

  #isInstalled(host: Host): boolean {
    const { programs, executables = programs } = this.#signs;
    const hasProgram = (directory: string): boolean =>
      executables.some((name) => host.exists(`${directory}/${name}`));
    return (
      PROGRAM_DIRECTORIES.some(hasProgram) ||
      (this.#signs.directories?.(host).some(hasProgram) ?? false)
    );
  }

  #remember(
    context: ServiceContext,
    status: Omit<KnownService, 'pack' | 'units' | 'wasInstalled'>,
  ): void {
    const { host, memory } = context;
    const { pack } = this.#signs;
    // A package can be removed shortly before its process exits.
    const wasInstalled =
      this.#isInstalled(host) ||
      (recallService(memory, pack)?.wasInstalled === true && this.#isDeleted(host));
    rememberService(memory, { pack, units: this.#units(context), wasInstalled, ...status });
  }

  #isDeleted(host: Host): boolean {
    return this.#pids(host).some((pid) =>
      host.readLink(`/proc/${pid}/exe`)?.endsWith(' (deleted)'),
    );
  }
}

const PROGRAM_DIRECTORIES = [
  '/usr/sbin',
  '/usr/bin',
  '/usr/libexec',
  '/usr/local/sbin',
  '/usr/local/bin',
];

export function isRemote(address: ServiceAddress): boolean {
  return !('path' in address) && !isThisMachine(address.host);
}

import {
  type CollectorParameters,
  type MissingConfiguration,
  type NotEligible,
  notEligible,
} from '../define-collector';
import type { Host } from '../host';
import { isThisMachine, type ServiceAddress } from '../network/service-address';
import { processesOf } from './running-programs';

export interface ServicePresence {
  /** What people call it. */
  readonly name: string;
  /** Its processes, as the kernel names them: the first fifteen characters. */
  readonly programs: readonly string[];
  /** A command-line word that identifies the process if its program name does not. */
  readonly commandWord?: string;
  /** Under what names it is started with the machine: units of systemd, scripts of other inits. */
  readonly services: readonly string[];
}

/** A service that has answered is missed for so long, and then it is taken for gone on purpose. */
const MISSED_MS = 3_600_000;
/** Who was refused asks again after so long: each try is a line in the service's log. */
const REFUSED_MS = 60_000;

interface Refused {
  readonly atMs: number;
  readonly parameters: CollectorParameters;
  readonly outcome: MissingConfiguration;
}

/** Detects whether a service is on this host without connecting to it. */
export class ServiceWatch {
  readonly #signs: ServicePresence;
  readonly #answeredMs = new WeakMap<Host, number>();
  readonly #refused = new WeakMap<Host, Refused>();

  constructor(signs: ServicePresence) {
    this.#signs = signs;
  }

  /** @returns why there is no point in asking; `undefined` when there is one */
  absence(host: Host, address: ServiceAddress): NotEligible | undefined {
    const { name, programs, services } = this.#signs;
    const isHere = 'path' in address || isThisMachine(address.host);
    if (!isHere || host.platform !== 'linux') return undefined;
    if ('path' in address && host.exists(address.path)) return undefined;
    if (this.isExpected(host, address) || this.runs(host)) return undefined;
    return notEligible(
      `${name} not found: no process ${programs.join(' or ')} is running, and no service ${services.join(' or ')} is enabled`,
    );
  }

  /** Whether silence is a fault: it is elsewhere by configuration, enabled, or was there just now. */
  isExpected(host: Host, address: ServiceAddress): boolean {
    if (!('path' in address) && !isThisMachine(address.host)) return true;
    const answeredMs = this.#answeredMs.get(host);
    if (answeredMs !== undefined && host.nowMs() - answeredMs < MISSED_MS) return true;
    return this.#signs.services.some((service) => isEnabled(host, service));
  }

  answered(host: Host): void {
    this.#answeredMs.set(host, host.nowMs());
  }

  refused(host: Host, parameters: CollectorParameters, outcome: MissingConfiguration): void {
    this.#refused.set(host, { atMs: host.nowMs(), parameters, outcome });
  }

  /** What it said the last time, while there is no point in asking again with the same parameters. */
  refusal(host: Host, parameters: CollectorParameters): MissingConfiguration | undefined {
    const last = this.#refused.get(host);
    const isFresh = last !== undefined && host.nowMs() - last.atMs < REFUSED_MS;
    return isFresh && last.parameters === parameters ? last.outcome : undefined;
  }

  runs(host: Host): boolean {
    const { programs, commandWord } = this.#signs;
    const pids = processesOf(host, programs);
    if (commandWord === undefined) return pids.length > 0;
    return pids.some((pid) => host.tryText(`/proc/${pid}/cmdline`)?.includes(commandWord));
  }
}

/** A file says what is meant only to the init that is there: in a container there is none. */
function isEnabled(host: Host, service: string): boolean {
  if (host.exists('/run/systemd/system')) {
    return host.exists(`/etc/systemd/system/multi-user.target.wants/${service}.service`);
  }
  return host.exists('/run/openrc') && host.exists(`/etc/runlevels/default/${service}`);
}

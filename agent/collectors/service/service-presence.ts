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
  /** The display name. */
  readonly name: string;
  /** Process names, truncated to fifteen characters as by the kernel. */
  readonly programs: readonly string[];
  /** A command-line word that identifies the process if its program name does not. */
  readonly commandWord?: string;
  /** The names of its systemd units or init scripts. */
  readonly services: readonly string[];
}

/**
 * A service that has responded stays expected for this long, then counts as intentionally removed.
 */
const MISSED_MS = 3_600_000;
/** The retry delay after a rejection, because each attempt adds a line to the service's log. */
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

  /** @returns the reason to skip the query; otherwise `undefined` */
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

  /**
   * Whether no response is an error: the service is configured as remote, enabled or recently seen.
   */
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

  /** The cached rejection, until a retry with the same parameters is due. */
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

/** A service file counts only if its init system is running. Containers have none. */
function isEnabled(host: Host, service: string): boolean {
  if (host.exists('/run/systemd/system')) {
    return host.exists(`/etc/systemd/system/multi-user.target.wants/${service}.service`);
  }
  return host.exists('/run/openrc') && host.exists(`/etc/runlevels/default/${service}`);
}

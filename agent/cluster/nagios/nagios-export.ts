import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { mapConcurrently } from '@/agent/collectors/network/map-concurrently';
import type { ModuleConfig } from '@/agent/config/module-settings';
import type { AgentModule } from '@/agent/platform/agent-module';
import { runPlugin } from '@/agent/platform/plugin-process';
import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { MemberView } from '@/common/fleet/member';
import { placeFile } from '@/common/node/place-file';
import type { Cluster } from '../cluster';
import { HEALTH_TOPIC, type NodeHealth, nodeHealth } from '../health/node-health';
import type { ZonePeers } from '../zone-peers';
import { submitCommands } from './command-file';
import { FILE_HEADER, hostObjects, resultCommands, STALE_COMMAND } from './nagios-format';

const FIRST_EXPORT_MS = 3_000;
const RELOAD_MS_MAX = 60_000;
const PARALLEL_MAX = 16;

export interface NagiosExportDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly config: Pick<ModuleConfig, 'nagios'>;
  readonly cluster: Cluster;
  readonly peers: ZonePeers;
  readonly searchPath: string;
}

interface Host {
  readonly member: MemberView;
  /** Undefined if the node did not respond. */
  readonly checks: NodeHealth['checks'] | undefined;
}

/** Exports the zone's nodes as Nagios or Shinken objects, and their checks as passive results. */
export class NagiosExport implements AgentModule {
  readonly #deps: NagiosExportDeps;
  readonly #stopped = new AbortController();
  readonly #counters = { hosts: 0, results: 0, reloads: 0, errors: 0 };
  readonly #contactGroups: string;
  #error = '';
  /** Stays set until a reload succeeds. A previous run may have stopped before its reload. */
  #needsReload = true;
  #cancel: Cancel;

  constructor(deps: NagiosExportDeps) {
    this.#deps = deps;
    this.#contactGroups = deps.config.nagios.contactGroups || defaultContacts(deps);
    this.#cancel = deps.clock.after(FIRST_EXPORT_MS, () => void this.#run());
  }

  status(): ReturnType<AgentModule['status']> {
    const { tool, directory } = this.#deps.config.nagios;
    const detail = this.#error || `${tool} objects in ${directory}`;
    return { state: this.#error === '' ? 'running' : 'error', detail, counters: this.#counters };
  }

  stop(): void {
    this.#stopped.abort();
    this.#cancel();
  }

  async #run(): Promise<void> {
    const { clock, log, config } = this.#deps;
    try {
      await this.#export();
      this.#error = '';
    } catch (error) {
      const reason = messageOf(error);
      if (reason !== this.#error) log.error('export failed', { reason });
      this.#error = reason;
      this.#counters.errors += 1;
    }
    if (this.#stopped.signal.aborted) return;
    this.#cancel = clock.after(config.nagios.interval, () => void this.#run());
  }

  async #export(): Promise<void> {
    const { cluster, config, clock } = this.#deps;
    const members = cluster
      .requireGossip()
      .gossip.members()
      .filter(({ metadata, state }) => metadata.zone === cluster.zone && state !== 'left');
    const hosts = await mapConcurrently(PARALLEL_MAX, members, (member) => this.#fetch(member));
    this.#writeObjects(hosts);
    this.#counters.hosts = hosts.length;
    const commands = hosts.flatMap(({ member, checks }) => resultCommands(member, checks ?? []));
    // Results come first, so that a failing reload does not make the known services stale.
    try {
      await submitCommands(config.nagios.commandFile, commands, clock);
      this.#counters.results += commands.length;
    } finally {
      if (this.#needsReload) await this.#reload();
    }
  }

  async #fetch(member: MemberView): Promise<Host> {
    if (member.state === 'dead') return { member, checks: undefined };
    const checks = await this.#deps.peers
      .request(member.metadata.id, HEALTH_TOPIC, { withChecks: true })
      .then((response) => nodeHealth.parse(response).checks)
      .catch(() => undefined);
    return { member, checks };
  }

  #writeObjects(hosts: readonly Host[]): void {
    const { directory, tool, interval } = this.#deps.config.nagios;
    const options = {
      tool,
      contactGroups: this.#contactGroups,
      freshnessSeconds: Math.ceil(Math.max(60, (4 * interval) / 1_000)),
    };
    // The daemon runs as another user, and the agent's umask is 077.
    if (mkdirSync(directory, { recursive: true }) !== undefined) chmodSync(directory, 0o755);
    const obsolete = new Set(readdirSync(directory).filter((name) => name.endsWith('.cfg')));
    const write = (name: string, text: string) => {
      obsolete.delete(name);
      if (placeFile(join(directory, name), text, 0o644)) this.#needsReload = true;
    };
    write('opsbro-commands.cfg', STALE_COMMAND);
    for (const { member, checks } of hosts) {
      const name = `${member.metadata.id}.cfg`;
      // An unreachable node keeps its services, which become stale.
      if (checks === undefined && existsSync(join(directory, name))) obsolete.delete(name);
      else write(name, hostObjects(member, checks?.map(({ id }) => id) ?? [], options));
    }
    for (const name of obsolete) {
      if (!readFileSync(join(directory, name), 'utf8').startsWith(FILE_HEADER)) continue;
      rmSync(join(directory, name));
      this.#needsReload = true;
    }
  }

  async #reload(): Promise<void> {
    const { config, clock, searchPath } = this.#deps;
    const { reloadCommand, commandFile } = config.nagios;
    if (reloadCommand === '') await submitCommands(commandFile, ['RESTART_PROGRAM'], clock);
    else {
      const call = { words: ['/bin/sh', '-c', reloadCommand], timeoutMs: RELOAD_MS_MAX };
      const exit = await runPlugin({ ...call, searchPath, signal: this.#stopped.signal }, clock);
      if (exit.is === 'failed') throw new Error(`nagios.reloadCommand failed: ${exit.reason}`);
      if (exit.code !== 0) {
        const output = `${exit.stdout}${exit.stderr}`.trim().slice(-500);
        throw new Error(`nagios.reloadCommand exited with code ${exit.code}: ${output}`);
      }
    }
    this.#needsReload = false;
    this.#counters.reloads += 1;
  }
}

/** Nagios refuses to start if a group is undefined, so the stock one is used only if it exists. */
function defaultContacts({ config, log }: NagiosExportDeps): string {
  const { tool, commandFile } = config.nagios;
  if (tool !== 'nagios') return '';
  const sources = [join(commandFile, '../../objects.cache'), '/etc/nagios4/objects/contacts.cfg'];
  try {
    const text = readFileSync(sources.find((path) => existsSync(path)) ?? '', 'utf8');
    if (/^[ \t]*contactgroup_name\s+admins\s/m.test(text)) return 'admins';
  } catch {
    // The warning below also covers an unreadable file.
  }
  log.warn('contact group admins not found; set nagios.contactGroups to notify about host outages');
  return '';
}

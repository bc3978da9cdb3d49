import { defineCollector } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import serviceParts from '@/packs/linux/collectors/service_parts';
import { processTable } from '@/packs/linux/processes/process-table';
import { shareServices } from '@/packs/linux/systemd/latest-services';
import { hostWith } from '../../support/recorded-host';
import { watchedHost } from './watched-host';

interface Start {
  /** The program's name and arguments. */
  readonly command: string;
  /** Its cgroup below `/system.slice`, or an absolute one. */
  readonly unit?: string;
  readonly parent?: number;
  readonly ports?: readonly number[];
  readonly ageMinutes?: number;
}

const UPTIME_MS = 86_400_000;

/** A host with simulated processes and sockets, watched by `service_parts` and its checks. */
export class ServiceHost {
  readonly files: Record<string, string> = {};
  readonly links: Record<string, string> = {};
  /** The paths that were opened. */
  readonly reads: string[] = [];
  /** Replaces parts of the host. */
  overrides: Partial<Host> = {};
  /** If set, the process table is updated six times before each run, as in an agent. */
  beforeUpdate: (() => void) | undefined;
  /** Units that are neither enabled nor custom; all others are both. */
  readonly disabled = new Set<string>();
  readonly packaged = new Set<string>();
  readonly watched = watchedHost('linux', [this.#units(), serviceParts]);
  readonly #processes = new Map<number, Start & { startMs: number }>();
  readonly #bootMs = this.watched.agent.clock.wallMs() - UPTIME_MS;
  #lastPid = 100;

  start(start: Start): number {
    const startMs = this.#uptimeMs() - (start.ageMinutes ?? 0) * 60_000;
    this.#lastPid += 1;
    this.#processes.set(this.#lastPid, { ...start, startMs });
    return this.#lastPid;
  }

  end(...pids: number[]): void {
    for (const pid of pids) this.#processes.delete(pid);
  }

  listen(pid: number, ports: readonly number[]): void {
    Object.assign(this.#processes.get(pid) ?? {}, { ports });
  }

  /** @returns the state changes of items in that time */
  async pass(minutes: number): Promise<string[]> {
    const changes: string[] = [];
    for (let at = 0; at < 2 * minutes; at++)
      changes.push(...(await this.watched.see(this.#host(), 1)));
    return changes;
  }

  #uptimeMs(): number {
    return this.watched.agent.clock.wallMs() - this.#bootMs;
  }

  #units() {
    return defineCollector({
      name: 'units',
      summary: 'Stands for systemd_units.',
      intervalMs: 30_000,
      shape: {},
      collect: async ({ host }) => {
        for (let at = 0; this.beforeUpdate && at < 6; at++) {
          this.beforeUpdate();
          await processTable(host).update({ ...this.#host(), nowMs: () => host.nowMs() + at });
        }
        const daemons = [...this.#processes.values()].flatMap(({ unit: name }) => {
          if (name === undefined || name.startsWith('/')) return [];
          const path = `${this.packaged.has(name) ? '/usr/lib' : '/etc'}/systemd/system/${name}`;
          return { name, path, kind: 'enabled' as const };
        });
        const has = (name: string): boolean => !name.includes('/') && !this.disabled.has(name);
        shareServices(host, { daemons, declared: { has }, failed: [] });
        return { kind: 'data', data: {} };
      },
    });
  }

  #host(): Host {
    const files: Record<string, string> = {
      '/run/systemd/system/x': '',
      '/proc/uptime': `${this.#uptimeMs() / 1_000} 0`,
      '/proc/net/tcp': 'heading\n',
      ...this.files,
    };
    const links = { ...this.links };
    for (const [pid, { command, unit = '', parent = 1, ports = [], startMs }] of this.#processes) {
      const words = command.split(' ');
      const fields = `S ${parent} ${'0 '.repeat(15)}1 0 ${startMs / 10} 0 1`;
      files[`/proc/${pid}/stat`] = `${pid} (${words[0]}) ${fields}`;
      files[`/proc/${pid}/cmdline`] = words.join('\0');
      files[`/proc/${pid}/cgroup`] = `0::${unit.startsWith('/') ? '' : '/system.slice/'}${unit}\n`;
      for (const port of ports) {
        const hex = port.toString(16).toUpperCase().padStart(4, '0');
        files['/proc/net/tcp'] += `0: 00000000:${hex} 00000000:0000 0A 0 0 0 0 0 ${pid}${port}\n`;
        links[`/proc/${pid}/fd/${port}`] = `socket:[${pid}${port}]`;
      }
    }
    const wallMs = this.watched.agent.clock.wallMs();
    const host = hostWith(files, { links, wallMs });
    const logged =
      <Value>(read: (path: string) => Value) =>
      (path: string): Value => {
        this.reads.push(path);
        return read(path);
      };
    return {
      ...host,
      tryText: logged(host.tryText),
      readText: logged(host.readText),
      list: logged(host.list),
      readLink: logged(host.readLink),
      stream: logged(host.stream),
      ...this.overrides,
    };
  }
}

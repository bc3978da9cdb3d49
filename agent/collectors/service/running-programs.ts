import type { Host } from '../host';

/** Collectors share one scan of `/proc` within this window. */
const LOOK_MS = 5_000;
/**
 * A read takes tens of microseconds. This bounds the cost of a scan on a host with many processes.
 */
const READINGS_MAX = 2_000;
/** Scans between rereads of a known process's name, which exec may change. */
const READ_AGAIN_LOOKS = 12;

/** The names of running programs, used to skip queries to absent services. */
class RunningPrograms {
  #names = new Map<string, { readonly name: string; readonly isNew: boolean }>();
  #pidsByName = new Map<string, string[]>();
  #lookedMs: number | undefined;
  #looks = 0;

  /** Process IDs by name. The kernel truncates names to fifteen characters. */
  look(host: Host): ReadonlyMap<string, readonly string[]> {
    const nowMs = host.nowMs();
    if (this.#lookedMs !== undefined && nowMs - this.#lookedMs < LOOK_MS) return this.#pidsByName;
    this.#lookedMs = nowMs;
    this.#looks += 1;
    const pids = host.list('/proc').filter((name) => /^\d+$/.test(name));
    const before = this.#names;
    this.#names = new Map();
    let readings = 0;
    for (const pid of pids) {
      const known = before.get(pid);
      const isRead = readings < READINGS_MAX && (known === undefined || this.#isDue(pid, known));
      readings += isRead ? 1 : 0;
      const name = isRead ? host.tryText(`/proc/${pid}/comm`)?.trimEnd() : known?.name;
      if (name !== undefined) this.#names.set(pid, { name, isNew: known === undefined });
    }
    this.#index();
    return this.#pidsByName;
  }

  expire(): void {
    this.#lookedMs = undefined;
  }

  #index(): void {
    this.#pidsByName = new Map();
    for (const [pid, { name }] of this.#names) {
      const pids = this.#pidsByName.get(name);
      if (pids === undefined) this.#pidsByName.set(name, [pid]);
      else pids.push(pid);
    }
  }

  /** A newly forked process still has its parent's name. */
  #isDue(pid: string, { isNew }: { readonly isNew: boolean }): boolean {
    return isNew || (Number(pid) + this.#looks) % READ_AGAIN_LOOKS === 0;
  }
}

const tables = new WeakMap<Host, RunningPrograms>();

/**
 * The PIDs of processes with these names, cached for up to five seconds.
 * @param names truncated to fifteen characters, as by the kernel
 */
export function processesOf(host: Host, names: readonly string[]): string[] {
  let table = tables.get(host);
  if (table === undefined) {
    table = new RunningPrograms();
    tables.set(host, table);
  }
  const byName = table.look(host);
  return names.flatMap((name) => byName.get(name) ?? []).sort();
}

/** Makes the next `processesOf` scan again. */
export function expireProcesses(host: Host): void {
  tables.get(host)?.expire();
}

/** Whether a process exists and is neither suspended nor a zombie. */
export function isRunning(host: Host, pid: string): boolean {
  return /\) [^TZX] [^)]*$/.test(host.tryText(`/proc/${pid}/stat`) ?? '');
}

/** The service under which the journal stores a process's standard error, if it does. */
export function journalUnitOf(host: Host, pid: string): string | undefined {
  if (!host.exists('/run/systemd/journal')) return undefined;
  if (!host.readLink(`/proc/${pid}/fd/2`)?.startsWith('socket:')) return undefined;
  return /\/([^/\n]+\.service)$/m.exec(host.tryText(`/proc/${pid}/cgroup`) ?? '')?.[1];
}

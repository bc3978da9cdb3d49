import type { Host } from '@/agent/collectors/host';
import { parseAccountFile } from '@/common/base/account-file';
import type { ProcessOrigin } from './process-origin';
import { readOrigin } from './process-origin';

/** Caches user names from `/etc/passwd` until the file changes. */
class UserNames {
  #names = new Map<string, string>();
  #modifiedMs: number | undefined;

  /** @returns the name, or the number for a user that the file does not list (LDAP, containers). */
  nameOf(host: Host, uid: string): string {
    const modifiedMs = host.modifiedMs('/etc/passwd');
    if (modifiedMs === undefined || modifiedMs !== this.#modifiedMs) {
      this.#names = parsePasswd(host.tryText('/etc/passwd') ?? '');
      this.#modifiedMs = modifiedMs;
    }
    return this.#names.get(uid) ?? uid;
  }
}

const OWNER_MS_MAX = 60_000;

interface Owner {
  readonly details: ProcessOrigin & { readonly user: string };
  readonly readMs: number;
}

/** Owners and origins of the displayed processes, cached for a minute because they can change. */
export class ProcessOwners {
  readonly #names = new UserNames();
  #known = new Map<string, Owner>();
  #shown = new Map<string, Owner>();

  /** Evicts entries unused since the last call. */
  begin(): void {
    this.#known = this.#shown;
    this.#shown = new Map();
  }

  /** The user is empty when the process has just ended. */
  ownerOf(
    host: Host,
    process: { readonly pid: number; readonly name: string; readonly startTicks: number },
  ): Owner['details'] {
    const key = `${process.pid} ${process.startTicks}`;
    const earlier = this.#shown.get(key) ?? this.#known.get(key);
    const isFresh = earlier !== undefined && host.nowMs() - earlier.readMs < OWNER_MS_MAX;
    const owner = isFresh
      ? earlier
      : {
          details: {
            user: this.#ask(host, process.pid),
            ...readOrigin(host, process.pid, process.name),
          },
          readMs: host.nowMs(),
        };
    this.#shown.set(key, owner);
    return owner.details;
  }

  #ask(host: Host, pid: number): string {
    const status = host.tryText(`/proc/${pid}/status`) ?? '';
    const uid = /^Uid:\s+\d+\s+(\d+)/m.exec(status)?.[1];
    return uid === undefined ? '' : this.#names.nameOf(host, uid);
  }
}

/** @param text lines such as `root:x:0:0:root:/root:/bin/bash`; the first name of a UID wins */
export function parsePasswd(text: string): Map<string, string> {
  const names = new Map<string, string>();
  for (const { name, id } of parseAccountFile(text, 'user')) {
    if (!names.has(String(id))) names.set(String(id), name);
  }
  return names;
}

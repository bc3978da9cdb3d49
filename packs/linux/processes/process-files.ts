import { posix } from 'node:path';
import type { Host } from '@/agent/collectors/host';
import { parseMountinfo } from '../mounts/mount-table';
import { isNetwork } from '../mounts/real-mounts';

const BLOCKING_MOUNT = /^(?:autofs|fuse(?:\..*)?)$/;
const KERNEL_MOUNT = /^(?:proc|sysfs|devtmpfs)$/;
const LINKS_MAX = 16;
const DIRECTORY_BYTES_MAX = 1_048_576;
/** For one process, to bound the agent's memory and CPU time. */
const ENTRIES_MAX = 200_000;
const READ_BYTES_MAX = 64 * 1_048_576;
const KINDS: Readonly<Record<number, 'file' | 'directory'>> = { 8: 'file', 4: 'directory' };

/**
 * The file system as a process sees it. The process chooses the paths, so only regular files are
 * opened, and mounts that can block are never entered. Reading and listing throw beyond a limit.
 */
export class ProcessFiles {
  /** The path of the process's executable. */
  readonly program: string;
  readonly workingDirectory: string;
  /** The same for processes that see the same files. */
  readonly view: string;
  /** Whether a path led to a mount whose code cannot be read safely. */
  hasHiddenCode = false;
  readonly #host: Host;
  readonly #pid: string;
  readonly #root: string;
  /** By mount point, whether it can hold code. */
  readonly #unsafe = new Map<string, boolean>();
  readonly #resolved = new Map<string, string | undefined>([['/', '/']]);
  #entries = 0;
  #readBytes = 0;

  constructor(host: Host, pid: string, program: string) {
    const root = (host.readLink(`/proc/${pid}/root`) ?? '/').replace(/\/$/, '');
    // A daemon that called chroot itself has loaded its code from outside.
    const isInside = program.startsWith(`${root}/`);
    const inside = (path: string) => (isInside ? path.slice(root.length) || '/' : path);
    this.program = inside(program);
    this.workingDirectory = inside(host.readLink(`/proc/${pid}/cwd`) ?? '/');
    this.view = JSON.stringify([host.readLink(`/proc/${pid}/ns/mnt`), root, isInside]);
    this.#host = host;
    this.#pid = pid;
    this.#root = isInside ? `/proc/${pid}/root` : '';
    const mounts = parseMountinfo(host.readText(`/proc/${isInside ? pid : 'self'}/mountinfo`));
    const visible = [...new Map(mounts.map((mount) => [mount.point, mount])).values()];
    for (const mount of visible) {
      if (isNetwork(mount) || BLOCKING_MOUNT.test(mount.type)) this.#unsafe.set(mount.point, true);
      else if (KERNEL_MOUNT.test(mount.type)) this.#unsafe.set(mount.point, false);
    }
  }

  hasEnded(): boolean {
    return this.#host.readLink(`/proc/${this.#pid}/exe`) === undefined;
  }

  wallMs(): number {
    return this.#host.wallMs();
  }

  absolute(path: string): string {
    return posix.resolve('/', this.workingDirectory, path);
  }

  /**
   * Resolves symbolic links. The result need not exist.
   * @returns `undefined` for a loop, or a path on a mount that can block
   */
  resolve(path: string, links = 0): string | undefined {
    if (this.#resolved.has(path)) return this.#resolved.get(path);
    const parent = links > LINKS_MAX ? undefined : this.resolve(posix.dirname(path), links);
    let real = parent && posix.join(parent, posix.basename(path));
    if (this.#unsafe.get(real ?? '')) this.hasHiddenCode = true;
    if (real === undefined || this.#unsafe.has(real)) real = undefined;
    else {
      const target = this.#host.readLink(this.#root + real);
      if (target) real = this.resolve(posix.resolve('/', parent ?? '', target), links + 1);
    }
    this.#resolved.set(path, real);
    return real;
  }

  kindOf(path: string): 'file' | 'directory' | 'other' | 'missing' {
    const real = this.resolve(path);
    if (real === undefined) return 'other';
    const mode = this.#host.mode?.(this.#root + real);
    return mode === undefined ? 'missing' : (KINDS[mode >> 12] ?? 'other');
  }

  changedMs(path: string): number | undefined {
    return this.#at(path, (real) => this.#host.changedMs?.(real));
  }

  read(path: string): string | undefined {
    const text = this.#at(path, (real) => this.#host.tryUntrustedText?.(real));
    this.#readBytes += text?.length ?? 0;
    if (this.#readBytes > READ_BYTES_MAX) throw new Error(`Too much source code at ${path}`);
    return text;
  }

  list(path: string): readonly string[] {
    const isSmall = (real: string) => (this.#host.sizeBytes(real) ?? 0) <= DIRECTORY_BYTES_MAX;
    const names = this.#at(path, (real) => (isSmall(real) ? this.#host.list(real) : [])) ?? [];
    this.#entries += names.length;
    if (this.#entries > ENTRIES_MAX) throw new Error(`Too many files at ${path}`);
    return names;
  }

  /** The directories below `base` that match a pattern, in which `*` is part of a name. */
  glob(base: string, pattern: string): string[] {
    let paths = [base];
    for (const part of pattern.split('/')) {
      const form = new RegExp(`^${part.replaceAll('.', '\\.').replaceAll('*', '.*')}$`);
      paths = paths.flatMap((path) =>
        (part.includes('*') ? this.list(path).filter((name) => form.test(name)) : [part]).map(
          (name) => posix.join(path, name),
        ),
      );
    }
    return paths.filter((path) => this.kindOf(path) === 'directory');
  }

  #at<Value>(path: string, use: (real: string) => Value): Value | undefined {
    const real = this.resolve(path);
    return real === undefined ? undefined : use(this.#root + real);
  }
}

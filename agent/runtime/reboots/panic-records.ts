import type { Host } from '@/agent/collectors/host';
import { clipped } from '@/common/base/text';

/** A kernel crash that the host has kept across a reboot. */
export interface PanicRecord {
  /** The kernel's line with its timestamp, which stays the same when the file is moved. */
  readonly id: string;
  readonly text: string;
  readonly path: string;
  readonly modifiedMs: number;
}

/** systemd-pstore moves the records from the first directory to the second during the boot. */
const PSTORE_DIRECTORIES = ['/sys/fs/pstore', '/var/lib/systemd/pstore'];
const PSTORE_FILE = /^(?:dmesg|console)-/;
const KDUMP_DIRECTORY = '/var/crash';
/** As named by Debian's kdump-tools, SUSE and RHEL. */
const KDUMP_FILE = /^(?:dmesg(?:\.\w+)?|vmcore-dmesg\.txt)$/;

const PANIC = /(\[[\d .]+\])?(?:\[[ \w]+\])? ?Kernel panic - not syncing: (.*)/g;
/** kdump takes over after a fatal oops, before the kernel prints a panic. */
const OOPS = /^(\[[\d .]+\])(?:\[[ \w]+\])? ((?:BUG:|kernel BUG at|general protection fault).*)/gm;

const DEPTH_MAX = 2;
const FILES_MAX = 100;
const TEXT_LENGTH_MAX = 200;

/** The crashes in the newest 100 files of pstore and of kdump, newest first. */
export function panicRecords(host: Host): PanicRecord[] {
  const read = (paths: readonly string[], patterns: readonly RegExp[]): PanicRecord[] =>
    paths
      .map((path) => ({ path, modifiedMs: host.modifiedMs(path) ?? 0 }))
      .sort(newestFirst)
      .slice(0, FILES_MAX)
      .flatMap((file) => {
        const panic = lastPanic(host.tryText(file.path) ?? '', patterns);
        return panic === undefined ? [] : [{ ...file, ...panic }];
      });
  const stored = PSTORE_DIRECTORIES.flatMap((directory) => filesIn(host, directory, PSTORE_FILE));
  const dumped = filesIn(host, KDUMP_DIRECTORY, KDUMP_FILE);
  return [...read(stored, [PANIC]), ...read(dumped, [PANIC, OOPS])].sort(newestFirst);
}

function newestFirst(one: { modifiedMs: number }, other: { modifiedMs: number }): number {
  return other.modifiedMs - one.modifiedMs;
}

function lastPanic(
  log: string,
  patterns: readonly RegExp[],
): Pick<PanicRecord, 'id' | 'text'> | undefined {
  for (const pattern of patterns) {
    // The kernel repeats the line in a closing "---[ end Kernel panic … ]---".
    const found = [...log.matchAll(pattern)].findLast(([line]) => !line.endsWith(']---'));
    if (found === undefined) continue;
    const text = clipped((found[2] ?? '').replace(/[^ -~]/g, '').trim(), TEXT_LENGTH_MAX);
    return { id: `${found[1] ?? ''} ${text}`, text };
  }
  return undefined;
}

/** Every user may write to `/var/crash` on Ubuntu, so only what root has created counts. */
function filesIn(host: Host, directory: string, form: RegExp, depth: number = 0): string[] {
  return host.list(directory).flatMap((name) => {
    const path = `${directory}/${name}`;
    if (host.readLink(path) !== undefined || (host.permissions?.(path)?.uid ?? 0) !== 0) return [];
    if (form.test(name)) return [path];
    return depth < DEPTH_MAX ? filesIn(host, path, form, depth + 1) : [];
  });
}

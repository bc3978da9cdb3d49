import { posix } from 'node:path';
import type { Difference } from '@/common/compliance/compliance';
import {
  COMPLIANT,
  type Finding,
  joinFindings,
  manualFinding,
} from '../definitions/define-rule-type';
import type { FileReader } from '../files/file-reader';
import type { Change } from '../planning/change';
import {
  canonicalMount,
  canonicalPath,
  columnsOf,
  effectiveOptions,
  unescapeOctal,
} from './formats/fstab';
import { isAlpine } from './is-alpine';
import type { MachineView } from './machine-view';
import { optionsFinding } from './mount-options';
import { joinLines, linesOf, textFinding } from './text-finding';

const COMMAND_MS = 60_000;
const BY_UUID = '/dev/disk/by-uuid';

export interface DesiredMount {
  readonly point: string;
  /** `undefined` if nothing should be mounted. */
  readonly source: MountSource | undefined;
}

interface MountSource {
  /** `/dev/sdb1`, `UUID=…`, `nas:/export`. */
  readonly device: string;
  readonly type: string;
  readonly options: string;
}

/** A mount point's drift, both live and in fstab. */
export async function mountFinding(
  { point: path, source }: DesiredMount,
  machine: MachineView,
): Promise<Finding> {
  const point = canonicalPath(path);
  // Read PID 1's mounts, because an agent in a systemd sandbox sees different ones.
  const mounts = linesOf((await machine.files.text('/proc/1/mounts')) ?? '').map(columnsOf);
  // The last mount at a mount point hides the earlier ones.
  const mounted = mounts.findLast(([, at]) => at === point);
  const wanted = source && [source.device, point, source.type, source.options];
  const kept = await textFinding({ file: '/etc/fstab' }, machine, (text) =>
    withMount(text, point, wanted),
  );
  const { difference, commands } = await liveFinding({ point, source }, mounted, machine.files);
  if (difference === undefined)
    return source && mounted
      ? joinFindings([kept, await mountedFinding(source, mounted, machine)])
      : kept;
  const probe = { is: 'mount', name: point } as const;
  const back = source === undefined && { back: ['mount', '--', point], probe };
  const changes = commands.map((words): Change => {
    return { is: 'command', object: `mount ${point}`, words, ...back, timeoutMs: COMMAND_MS };
  });
  return {
    differences: [difference, ...kept.differences],
    changes: [...kept.changes, ...changes],
  };
}

/** The drift of a mount that has the desired generic flags. */
async function mountedFinding(
  source: MountSource,
  mounted: readonly string[],
  machine: MachineView,
): Promise<Finding> {
  const other = await sourceFinding(source, mounted, machine);
  // A bind mount shows the options of its source.
  if (other.differences.length > 0 || isBind(source.options)) return other;
  const [, point = '', type = '', options = ''] = mounted;
  const object = `mount ${point}`;
  const words = await remountWords(point, source.options, machine.files);
  const remount: Change = { is: 'command', object, words, timeoutMs: COMMAND_MS };
  return optionsFinding(source.options, { point, type, options, remount }, machine);
}

/** mount reads the options from fstab, which is updated first. That of BusyBox does not. */
async function remountWords(point: string, options: string, files: FileReader): Promise<string[]> {
  return ['mount', '-o', (await isAlpine(files)) ? `remount,${options}` : 'remount', '--', point];
}

/** File systems that the kernel lists under the type that mounts them. ext4 also mounts ext2. */
const DISK_TYPE = /^(?:ext(?=[234]$)|(?:xfs|btrfs|vfat|f2fs|tmpfs)$)/;

/** Another source is in use. It is not unmounted, because the rule's own may be unmountable. */
async function sourceFinding(
  { device, type, options }: MountSource,
  [mountedDevice = '', point = '', mountedType = '']: readonly string[],
  { ask, files }: MachineView,
): Promise<Finding> {
  const drift = (expected: string, found: string): Finding =>
    manualFinding(
      [{ what: point, expected, found }],
      'correct the rule, or unmount the file system',
    );
  if (mountedType === 'autofs') return COMPLIANT;
  if (isBind(options)) {
    const exit = await ask(['stat', '-L', '-c', '%d:%i', '--', unescapeOctal(device), point]);
    const [from, to] = exit.is === 'ended' ? linesOf(exit.stdout) : [];
    return from === to ? COMPLIANT : drift(`${device} mounted`, 'another source');
  }
  const [wanted, found] = [type, mountedType].map((each) => DISK_TYPE.exec(each)?.[0]);
  if (wanted && found && wanted !== found) return drift(`type ${type}`, `type ${mountedType}`);
  const uuid = await otherUuid(device, mountedDevice, files);
  return uuid === undefined ? COMPLIANT : drift(`${device} mounted`, `UUID=${uuid} mounted`);
}

/** The mounted device's UUID, if udev knows that one but not the desired one. */
async function otherUuid(
  device: string,
  mounted: string,
  files: FileReader,
): Promise<string | undefined> {
  const uuid = /^UUID="?([^"]+)/.exec(device)?.[1];
  if (uuid === undefined) return undefined;
  const known = await files.names(BY_UUID);
  if (known.includes(uuid)) return undefined;
  const actual = await deviceOf(mounted, files);
  for (const other of known)
    if ((await deviceOf(`${BY_UUID}/${other}`, files)) === actual) return other;
  return undefined;
}

function isBind(options: string): boolean {
  return options.split(',').some((option) => option === 'bind' || option === 'rbind');
}

interface LiveFinding {
  readonly difference?: Difference;
  readonly commands: readonly (readonly string[])[];
}

/**
 * The drift of the live mount.
 * @param mounted the columns of its line in the kernel's table
 */
async function liveFinding(
  { point, source }: DesiredMount,
  mounted: readonly string[] | undefined,
  files: FileReader,
): Promise<LiveFinding> {
  const [mount, unmount] = [
    ['mount', '--', point],
    ['umount', '--', point],
  ];
  const differing = (expected: string, found: string, ...commands: string[][]) => {
    return { difference: { what: point, expected, found }, commands };
  };
  if (mounted === undefined) {
    return source === undefined ? { commands: [] } : differing('mounted', 'not mounted', mount);
  }
  if (source === undefined) return differing('not mounted', 'mounted', unmount);
  const [device = '', , type, options = ''] = mounted;
  // It is mounted on first access.
  if (type === 'autofs') return { commands: [] };
  if (
    (source.type === 'tmpfs' && type !== 'tmpfs') ||
    !(await isSameDevice(source, device, files))
  ) {
    return differing(`${source.device} mounted`, `${device} mounted`, unmount, mount);
  }
  const missing = missingOptions(source.options, options);
  if (missing.length === 0) return { commands: [] };
  const again = await remountWords(point, source.options, files);
  return differing(`mounted with ${missing.join()}`, `mounted with ${options}`, again);
}

/** A source that the kernel does not list as a device counts as matching. */
async function isSameDevice(
  { device, type, options }: MountSource,
  mounted: string,
  files: FileReader,
): Promise<boolean> {
  // The kernel may list any device of a multi-device file system, and sometimes `/dev/root` for the
  // root.
  if (type === 'btrfs' || mounted === '/dev/root') return true;
  if (isBind(options)) return true;
  if (device.includes(':')) return canonicalPath(unescapeOctal(device)) === canonicalPath(mounted);
  const [, tag = '', value = ''] = /^((?:PART)?(?:UUID|LABEL))="?([^"]+)"?$/.exec(device) ?? [];
  const path = tag === '' ? device : `/dev/disk/by-${tag.toLowerCase()}/${value}`;
  if (!path.startsWith('/dev/')) return true;
  const wanted = await deviceOf(path, files);
  // The device cannot be identified without its link.
  if (tag !== '' && wanted === path) return true;
  return wanted === (await deviceOf(mounted, files));
}

/** `/dev/mapper/root` and `/dev/disk/by-uuid/…` are links to the device. */
async function deviceOf(path: string, files: FileReader): Promise<string> {
  const target = path.startsWith('/') ? await files.link(path) : undefined;
  return target === undefined ? path : posix.resolve(posix.dirname(path), target);
}

function withMount(text: string, point: string, wanted: readonly string[] | undefined): string {
  const lines = linesOf(text);
  const found = lines.filter((line) => columnsOf(line)[1] === point);
  const isRight =
    wanted === undefined
      ? found.length === 0
      : found.length === 1 && canonicalMount(found[0] ?? '') === canonicalMount(wanted.join(' '));
  if (isRight) return text;
  const others = lines.filter((line) => !found.includes(line));
  if (wanted === undefined) return joinLines(others);
  // Replace in place, because nested mounts must follow it. fsck uses the last column.
  const [first] = found;
  const [dump = '0', pass = '0'] = columnsOf(first?.replace(/\s#.*/, '') ?? '').slice(4);
  const at = first === undefined ? lines.length : lines.indexOf(first);
  return joinLines(others.toSpliced(at, 0, [...wanted, dump, pass].join(' ')));
}

/**
 * The generic options that the kernel reports for a mount point.
 */
const FLAGS = ['ro', 'nosuid', 'nodev', 'noexec', 'noatime', 'nodiratime'];
const OPPOSITES: Readonly<Record<string, string>> = {
  rw: 'ro',
  suid: 'nosuid',
  dev: 'nodev',
  exec: 'noexec',
};

/**
 * The desired options that a mount lacks. Only explicit options are compared, so `defaults` does
 * not remount a file system that the kernel made read-only after an error.
 * @param wanted in fstab(5) format
 * @param mounted as in `/proc/1/mounts`
 */
function missingOptions(wanted: string, mounted: string): readonly string[] {
  const has = mounted.split(',');
  return effectiveOptions(wanted).filter((option) => {
    if (FLAGS.includes(option)) return !has.includes(option);
    const opposite = OPPOSITES[option];
    return opposite !== undefined && has.includes(opposite);
  });
}

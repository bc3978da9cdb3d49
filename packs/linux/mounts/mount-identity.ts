import { posix } from 'node:path';
import type { Host } from '@/agent/collectors/host';
import { programOutput } from '@/agent/collectors/service/program-output';
import { messageOf } from '@/common/base/errors';
import { perHost } from '../per-host';
import type { Mount } from './mount-table';
import { isNetwork } from './real-mounts';

export interface MountIdentity {
  /** Stable across reboots, resizing and renamed devices. `undefined` if it is unreadable. */
  readonly identity: string | undefined;
  /** Whether it has the declared UUID or label. `undefined` if that is not declared or not known. */
  readonly isDeclared: boolean | undefined;
  /** Why a declared UUID could not be compared. */
  readonly failure?: string | undefined;
}

/** The udev property of each tag of fstab(5). */
const TAGS: Readonly<Record<string, string>> = {
  UUID: 'ID_FS_UUID',
  LABEL: 'ID_FS_LABEL_ENC',
  PARTUUID: 'ID_PART_ENTRY_UUID',
  PARTLABEL: 'ID_PART_ENTRY_NAME',
};
const TAGGED = /^(?:\/dev\/disk\/by-(\w+)\/|(\w+)=)["']?(.*?)["']?$/;
const EXT = /^ext[234]$/;

/**
 * The agent's sandbox may not open devices. The UUID comes from udev, and for ext2 to ext4 from
 * statfs(2), which also works in a container. See `otherIdentity` for the others.
 * @param declared the source in fstab or in the mount unit
 */
export async function identify(
  host: Host,
  mount: Mount,
  declared: string,
  signal: AbortSignal,
): Promise<MountIdentity> {
  if (isNetwork(mount)) return { identity: 'network', isDeclared: undefined };
  const [, folder = '', tag = folder.toUpperCase(), value = ''] = TAGGED.exec(declared) ?? [];
  if (mount.type === 'tmpfs')
    return { identity: 'tmpfs', isDeclared: tag in TAGS ? false : undefined };
  const device = deviceNameOf(host, mount);
  const record = udevRecord(host, mount, device);
  const property = (key: string | undefined): string | undefined =>
    key && new RegExp(`^E:${key}=(.+)$`, 'm').exec(record)?.[1];
  const [uuid, actual] = [property(TAGS.UUID), property(TAGS[tag])];
  const isDeclared = actual === undefined ? undefined : normalised(actual) === normalised(value);
  if (!EXT.test(mount.type))
    return { identity: await otherIdentity(host, mount, { device, uuid }, signal), isDeclared };
  const { id, failure } = await extId(host, mount, { device, uuid }, signal);
  if (id === undefined)
    return { identity: undefined, isDeclared, failure: tag === 'UUID' ? failure : undefined };
  return {
    identity: `ext ${id}`,
    isDeclared: tag === 'UUID' ? id === idOfUuid(value) : isDeclared,
  };
}

async function extId(
  host: Host,
  mount: Mount,
  { device, uuid }: { device: string; uuid: string | undefined },
  signal: AbortSignal,
): Promise<Pick<Reading, 'id' | 'failure'>> {
  const id = idOfUuid(uuid ?? '');
  return id === undefined ? readId(host, mount, device, signal) : { id };
}

/** Without a UUID, XFS is known by the creation time of its root, and the rest only by type. */
async function otherIdentity(
  host: Host,
  mount: Mount,
  { device, uuid }: { device: string; uuid: string | undefined },
  signal: AbortSignal,
): Promise<string | undefined> {
  const { type, source, root } = mount;
  if (uuid !== undefined) return `${type} ${uuid}`;
  if (!source.startsWith('/dev/')) return type;
  if (host.exists('/run/udev/control')) return undefined;
  if (type !== 'xfs' || root !== '/') return type;
  const { id: created } = await readId(host, mount, device, signal);
  return created === '0' ? type : created && `${type} ${created}`;
}

/** The kernel's name of the mounted device, such as `dm-3`. */
export function deviceNameOf(host: Host, { source }: Mount): string {
  return posix.basename(host.readLink(source) ?? source);
}

/** Btrfs lists the devices of each UUID in sysfs. */
export function btrfsUuid(host: Host, device: string): string | undefined {
  return host
    .list('/sys/fs/btrfs')
    .find((name) => host.list(`/sys/fs/btrfs/${name}/devices`).includes(device));
}

/** The result has the form of a udev record. */
function btrfsRecord(host: Host, device: string): string {
  const uuid = btrfsUuid(host, device);
  return uuid === undefined ? '' : `E:${TAGS.UUID}=${uuid}`;
}

/** Btrfs has a device number of its own, which udev does not know. */
function udevRecord(host: Host, { deviceNumber, source, type }: Mount, device: string): string {
  if (!source.startsWith('/dev/')) return '';
  const number = deviceNumber.startsWith('0:')
    ? host.tryText(`/sys/class/block/${device}/dev`)?.trim()
    : deviceNumber;
  return (
    host.tryText(`/run/udev/data/b${number}`) || (type === 'btrfs' ? btrfsRecord(host, device) : '')
  );
}

function normalised(text: string): string {
  return text
    .replace(/\\x([\da-f]{2})/g, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)))
    .toLowerCase();
}

/** The kernel's `uuid_to_fsid`, in the order in which stat(1) prints it. */
function idOfUuid(uuid: string): string | undefined {
  const bytes = Buffer.from(uuid.replaceAll('-', ''), 'hex');
  if (bytes.length !== 16) return undefined;
  bytes.swap32();
  return (bytes.readBigUInt64BE(0) ^ bytes.readBigUInt64BE(8)).toString(16);
}

interface Reading {
  readonly id: string | undefined;
  readonly failure?: string | undefined;
  readonly atMs: number;
  readonly attempts: number;
}

/** A busy host fails briefly. Waiting after such a failure would outlast the alert's delay. */
const PROMPT_ATTEMPTS = 10;
const RETRY_MS = 5 * 60_000;
const IDS_MAX = 1_024;
const ids = perHost(() => new Map<string, Reading>());

function isCurrent({ id, atMs, attempts }: Reading, nowMs: number): boolean {
  return id !== undefined || (attempts >= PROMPT_ATTEMPTS && nowMs - atMs < RETRY_MS);
}

/** Node.js omits the ID from its statfs, so stat(1) runs once each time a file system is mounted. */
async function readId(
  host: Host,
  { point, deviceNumber, type }: Mount,
  device: string,
  signal: AbortSignal,
): Promise<Pick<Reading, 'id' | 'failure'>> {
  const [driver, format] = type === 'xfs' ? [type, ['-c', '%W']] : ['ext4', ['-f', '-c', '%i']];
  const key = `${deviceNumber} ${host.modifiedMs(`/sys/fs/${driver}/${device}`)}`;
  const known = ids(host).get(key);
  if (known && isCurrent(known, host.nowMs())) return known;
  let failure: string | undefined;
  const output = await programOutput(host, ['stat', ...format, point], {
    timeoutMs: 3_000,
    signal,
  }).catch((error: unknown) => {
    // A container does not see the host's mount points.
    if (!host.isContainerAgent) failure = messageOf(error);
    return '';
  });
  const id = /^0*([\da-f]+)$/.exec(output.trim())?.[1];
  if (ids(host).size >= IDS_MAX) ids(host).clear();
  ids(host).set(key, { id, failure, atMs: host.nowMs(), attempts: (known?.attempts ?? 0) + 1 });
  return { id, failure };
}

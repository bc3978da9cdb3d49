import { defineOpenCollector, notEligible } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { each, fact, gauge, group, optional } from '@/agent/collectors/shape';
import { wholeDevices } from '../block-devices';

const DEVICE = group({
  size: gauge('bytes', 'Size of the whole device.'),
  vendor: optional(fact('Vendor.')),
  model: optional(fact('Model.')),
  rotational: optional(fact<boolean>('Whether the disk is rotational.')),
  volume: optional(fact('Device mapper name, such as vg0-home.')),
  raid: optional(fact('RAID level, such as raid1.')),
});

/**
 * Source: `/sys/block`, see Documentation/ABI/stable/sysfs-block and testing/sysfs-block-dm of the
 * kernel, and its Documentation/admin-guide/md.rst.
 */
export default defineOpenCollector({
  name: 'blockdevice',
  summary: 'Size, vendor and model of disks, volumes and RAID arrays.',
  intervalMs: 60_000,
  shape: each('disk', DEVICE),
  async collect({ host }) {
    const devices = wholeDevices(host).map(
      (name) => [name, describe(host, `/sys/block/${name}`)] as const,
    );
    if (devices.length === 0) return notEligible('/sys/block lists no disk');
    return { kind: 'data', data: Object.fromEntries(devices) };
  },
});

function describe(host: Host, directory: string) {
  const rotational = host.tryText(`${directory}/queue/rotational`)?.trim();
  return {
    size: parseSize(`${directory}/size`, host.readText(`${directory}/size`)),
    // NVMe disks and SD cards have a model and no vendor.
    vendor: readAttribute(host, `${directory}/device/vendor`),
    model: readAttribute(host, `${directory}/device/model`),
    rotational: rotational === undefined ? undefined : rotational === '1',
    volume: readAttribute(host, `${directory}/dm/name`),
    raid: readAttribute(host, `${directory}/md/level`),
  };
}

function readAttribute(host: Host, path: string): string | undefined {
  return host.tryText(path)?.trim() || undefined;
}

/** This file always uses 512-byte sectors, regardless of the device. */
const SECTOR_BYTES = 512;

/**
 * @returns bytes.
 * @throws {Error} naming `path` when the text is not a number.
 */
export function parseSize(path: string, text: string): number {
  const sectors = text.trim() === '' ? Number.NaN : Number(text);
  if (!Number.isFinite(sectors)) {
    throw new Error(`${path}: expected a number of sectors, found ${JSON.stringify(text)}`);
  }
  return sectors * SECTOR_BYTES;
}

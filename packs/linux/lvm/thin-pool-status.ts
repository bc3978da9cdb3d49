/** See Documentation/admin-guide/device-mapper/thin-provisioning.rst of the kernel. */
export interface ThinPoolStatus {
  /** Its name in the device mapper. */
  readonly device: string;
  readonly mode: 'rw' | 'ro' | 'out_of_data_space' | 'needs_check' | 'failed';
  /** Absent if the pool has failed. */
  readonly dataPercent?: number;
  readonly metadataPercent?: number;
}

const LINE = /^(.+): \d+ \d+ thin-pool (.*)$/gm;
const STATUS = /^\d+ (\d+)\/(\d+) (\d+)\/(\d+) \S+ (rw|ro|out_of_data_space)\b/;

/**
 * @param text lines of `dmsetup status`, such as
 * `vg-pool-tpool: 0 131072 thin-pool 1 12/1024 70/1024 - rw discard_passdown queue_if_no_space - 256`
 * @throws {Error} if a pool's status has another form
 */
export function parseThinPools(text: string): ThinPoolStatus[] {
  return [...text.matchAll(LINE)].map(([, device = '', status = '']) => {
    if (/^(?:Fail|Error)\b/.test(status)) return { device, mode: 'failed' };
    const [, usedMetadata, metadata, usedData, data, mode] = STATUS.exec(status) ?? [];
    if (mode === undefined)
      throw new Error(`dmsetup status: cannot read the status of ${device}: ${status}`);
    return {
      device,
      mode: status.includes(' needs_check') ? 'needs_check' : (mode as ThinPoolStatus['mode']),
      dataPercent: (100 * Number(usedData)) / Number(data),
      metadataPercent: (100 * Number(usedMetadata)) / Number(metadata),
    };
  });
}

/**
 * LVM sets a pool's low water mark to the free space at which it extends the pool, or to zero.
 * @param text lines of `dmsetup table`, such as `vg-pool-tpool: 0 131072 thin-pool 254:1 254:2 128 102 0`
 * @returns the usage at which each device is extended
 */
export function parseAutoextendPercents(text: string): Map<string, number> {
  const lines = text.matchAll(/^(.+): \d+ (\d+) thin-pool \S+ \S+ (\d+) ([1-9]\d*)/gm);
  return new Map(
    [...lines].map(([, device = '', sectors, blockSectors, freeBlocks]) => [
      device,
      Math.round(100 - (100 * Number(freeBlocks) * Number(blockSectors)) / Number(sectors)),
    ]),
  );
}

/** LVM joins the group, the volume and a suffix with hyphens, and doubles those in the names. */
export function lvmNameOf(device: string): string {
  const [group, volume] = device.match(/(?:--|[^-])+/g) ?? [];
  return `${group}/${volume}`.replaceAll('--', '-');
}

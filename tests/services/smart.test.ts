// Covers: packs/smart
import { describe, expect, test } from 'vitest';
import { packOnMachine } from './support/pack-on-machine';
import { hasPrograms } from './support/service-program';

const SMARTCTL = '/usr/sbin/smartctl';

/** One ATA command in the trace format that smartctl replays from standard input. */
function command(name: string, result: number, fill?: (sector: Buffer) => void): string {
  const head = `REPORT-IOCTL: Device=/dev/sda Command=${name}`;
  const text = `${head}\n${head} returned ${result}\n`;
  if (fill === undefined) return text;
  const sector = Buffer.alloc(512);
  fill(sector);
  sector[511] = -sector.reduce((sum, byte) => sum + byte, 0) & 255;
  const pad = (offset: number) => String(offset).padStart(3, '0');
  const rows = Array.from(
    { length: 32 },
    (_, row) =>
      `${pad(row * 16)}-${pad(row * 16 + 15)}:${sector.toString('hex', row * 16, row * 16 + 16).replace(/../g, ' $&')}\n`,
  );
  return `${text}\n===== [${name}] DATA START (BASE-16) =====\n${rows.join('')}===== [${name}] DATA END (512 Bytes) =====\n\n`;
}

/** A simulated disk with these raw values by attribute ID. */
function trace(attributes: Record<number, number>, status: number): string {
  const table = (row: (raw: number) => number[]) => (sector: Buffer) => {
    for (const [index, [id, raw]] of Object.entries(attributes).entries())
      sector.set([Number(id), ...row(raw)], 2 + index * 12);
  };
  return [
    command('IDENTIFY DEVICE', 0, (sector) => {
      Buffer.from('TEST DISK'.padEnd(40)).swap16().copy(sector, 54);
      // SMART is supported and enabled.
      for (const word of [82, 85]) sector.writeUInt16LE(1, word * 2);
      for (const word of [83, 87]) sector.writeUInt16LE(0x4000, word * 2);
    }),
    command(
      'SMART READ ATTRIBUTE VALUES',
      0,
      table((raw) => [3, 0, 100, 100, raw]),
    ),
    command(
      'SMART READ ATTRIBUTE THRESHOLDS',
      0,
      table(() => [10]),
    ),
    command('SMART STATUS CHECK', status),
  ].join('');
}

describe.runIf(hasPrograms(SMARTCTL))('smartctl', () => {
  test.each([
    [{ 5: 0, 194: 35, 197: 0 }, 0, 'ok: sda is healthy'],
    [
      { 5: 40, 194: 75, 197: 2, 198: 3 },
      0,
      'warning: sda: 2 pending sectors; sda: 40 reallocated sectors; sda: 3 uncorrectable errors; sda: 75 degrees C',
    ],
    [{ 5: 0 }, 1, 'critical: sda failed its SMART health assessment'],
  ])('attributes %j with status %i', async (attributes, status, expected) => {
    using pack = await packOnMachine(
      'smart',
      {},
      {
        run: (words, real) =>
          words.includes('--scan')
            ? real(['echo', '{"smartctl":{},"devices":[{"name":"/dev/sda","type":"scsi"}]}'])
            : real([
                'sh',
                '-c',
                'printf %s "$0" | "$@" -',
                trace(attributes, status),
                ...words.slice(0, -1),
              ]),
      },
    );
    expect(await pack.run()).toMatchObject({ state: 'ok', reason: '' });
    expect(pack.facts).toMatchObject({ disks: { sda: { model: 'TEST DISK' } } });
    expect(await pack.verdicts.groups()).toEqual(['smart']);
    expect(await pack.verdicts.check('health')).toBe(expected);
  });
});

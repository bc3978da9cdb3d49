import { expect, test } from 'vitest';
import { parseScan } from '@/packs/smart/parse-smartctl';
import { packOnMachine } from '../../services/support/pack-on-machine';

// Reports are written from smartctl's JSON format, not recorded from disks.
const passed = { smart_status: { passed: true } };
const message = (string: string) => ({ smartctl: { messages: [{ string }] } });

const ata = (...rows: [id: number, name: string, value: number, raw: number][]) => ({
  ...passed,
  ata_smart_attributes: {
    table: rows.map(([id, name, value, raw]) => ({ id, name, value, raw: { string: `${raw}` } })),
  },
});
/** Newest first. Code 1 is short and 2 extended; result 0 is passed, 1 aborted and 5 to 7 failed. */
const selfTests = (...rows: ([code: number, result: number] | null)[]) => ({
  ...passed,
  nvme_self_test_log: {
    table: rows.map(
      (row) => row && { self_test_code: { value: row[0] }, self_test_result: { value: row[1] } },
    ),
  },
});

function withDisks(disks: Record<string, object>, code = 0, parameters = {}) {
  const scan = {
    smartctl: {},
    devices: Object.keys(disks).map((name) => ({ name: `/dev/${name}`, type: 'scsi' })),
  };
  return packOnMachine('smart', parameters, {
    paths: ['/usr/sbin/smartctl'],
    async run(words) {
      const report = disks[String(words.at(-1)).replace('/dev/', '')];
      return {
        is: 'ended',
        code: report ? code : 0,
        stdout: JSON.stringify(report ?? scan),
        stderr: '',
      };
    },
  });
}

test.each([
  [
    { ...passed, nvme_smart_health_information_log: { percentage_used: 104, media_errors: 7 } },
    0,
    /^warning: sda: 7 uncorrectable errors; sda: 104 % worn$/,
  ],
  [
    {
      ...passed,
      scsi_grown_defect_list: 56,
      scsi_error_counter_log: { read: { total_uncorrected_errors: 2 } },
    },
    0,
    /^warning: sda: 56 reallocated.*2 uncorrectable/,
  ],
  [selfTests([1, 7]), 0, /^warning: sda failed a self-test/],
  [selfTests([1, 1], null, [1, 5]), 0, /^warning: sda failed a self-test/],
  [selfTests([1, 0], [2, 6]), 0, /^warning: sda failed a self-test/],
  [selfTests([2, 0], [1, 7]), 0, /^ok/],
  [selfTests([1, 1]), 0, /^ok/],
  [ata([187, 'Uncorrectable_Error_Cnt', 99, 500]), 0, /^warning: sda: 500 uncorrectable/],
  [
    ata([187, 'Reported_Uncorrect', 99, 4], [198, 'Offline_Uncorrectable', 100, 0]),
    0,
    /4 uncorrectable/,
  ],
  [ata([177, 'Wear_Leveling_Count', 1, 3_000]), 0, /^warning: sda: 99 % worn/],
  [ata([233, 'Media_Wearout_Indicator', 5, 0]), 0, /95 % worn/],
  [ata([202, 'Percent_Lifetime_Remain', 8, 92]), 0, /92 % worn/],
  [ata([231, 'SSD_Life_Left', 100, 4]), 0, /96 % worn/],
  [ata([231, 'SSD_Life_Left', 100, 0]), 0, /^ok/],
  [ata([231, 'SSD_Life_Left', 2, 98]), 0, /^ok/],
  [ata([233, 'Media_Wearout_Indicator', 0, 81_234]), 0, /^ok/],
  [ata([230, 'Media_Wearout_Indicator', 1, 0], [233, 'Flash_Writes_GiB', 1, 9]), 0, /^ok/],
  [{ ...passed, endurance_used: { current_percent: 99 } }, 0, /99 % worn/],
  [message("DELL or MegaRaid controller, please try adding '-d megaraid,N'"), 2, /^not for/],
  [message("/dev/sda: requires option '-d cciss,N'"), 1, /^not for/],
  [{ vendor: 'VMware', product: 'Virtual disk' }, 4, /^not for/],
  [{ vendor: 'ATA', product: 'Some SSD' }, 4, /^unknown/],
  [passed, 128, /^warning: sda failed a self-test/],
  [passed, 16, /^critical/],
  [message('Permission denied'), 2, /^unknown.*Permission denied/],
  [{ smart_support: { available: false }, scsi_vendor: 'ATA' }, 4, /^unknown/],
  [{ smart_support: { available: false }, scsi_vendor: 'QEMU' }, 4, /^not for this machine/],
])('report %# has the right status', async (sda, code, expected) => {
  using pack = await withDisks({ sda }, code);
  await pack.run();
  expect(await pack.verdicts.check('health')).toMatch(expected);
});

test('an unreadable disk beside a healthy one is a warning, unless it is ignored', async () => {
  using pack = await withDisks({ sda: passed, sdb: message('I/O error'), sdc: {} }, 0, {
    disks_ignored: ['sdc'],
  });
  await pack.run();
  expect(await pack.verdicts.check('health')).toBe('warning: cannot read sdb: I/O error');
});

test('a failing disk stays critical in standby', async () => {
  const disks: Record<string, object> = { sda: { smart_status: { passed: false } } };
  using pack = await withDisks(disks);
  await pack.run();
  disks.sda = message('Device is in STANDBY mode, exit(2)');
  expect(await pack.run()).toMatchObject({ state: 'ok' });
  expect(await pack.verdicts.check('health')).toMatch(/^critical: sda failed/);
});

test('disks behind one RAID controller have distinct names', () => {
  const devices = [0, 1].map((slot) => ({ name: '/dev/bus/0', type: `megaraid,${slot}` }));
  expect(parseScan(JSON.stringify({ smartctl: {}, devices })).map(({ name }) => name)).toEqual([
    'bus/0:megaraid,0',
    'bus/0:megaraid,1',
  ]);
});

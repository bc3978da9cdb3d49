import { expect, test } from 'vitest';
import { parseScan } from '@/packs/smart/parse-smartctl';
import { packOnMachine } from '../../services/support/pack-on-machine';

// Reports are written from smartctl's JSON format, not recorded from disks.
const passed = { smart_status: { passed: true } };
const message = (string: string) => ({ smartctl: { messages: [{ string }] } });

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

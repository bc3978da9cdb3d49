// Covers: packs/ipmi
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { packOnMachine } from './support/pack-on-machine';
import { freePort, hasPrograms, startService, succeeds } from './support/service-program';

/** A full sensor record, see section 43.1 of the IPMI 2.0 specification. */
function sensor(number: number, name: string, type: number, readingType: number): string {
  const record = Buffer.alloc(48 + name.length);
  record.set([0x51, 1, record.length - 5, 0x20, 0, number, 7, 1, 0x67, 0x48, type, readingType], 2);
  // Degrees Celsius with a factor of 1, or no analog reading.
  record.set(readingType === 1 ? [0, 1, 0, 0, 1] : [0xc0], 20);
  record.set([0xc0 + name.length, ...Buffer.from(name)], 47);
  return `sensor_add 0x20 0 ${number} ${type} ${readingType}
main_sdr_add 0x20 ${record.join(' ')}
sensor_set_event_support 0x20 0 ${number} enable scanning per-state${' 111111111111111'.repeat(4)}`;
}

const board = (celsius: number, supplyFailed: number) => `mc_setbmc 0x20
mc_add 0x20 0 no-device-sdrs 1 1 0 0x9f 1 1
sel_enable 0x20 100 0x0a
${sensor(1, 'CPU Temp', 1, 1)}
sensor_set_threshold 0x20 0 1 settable 111000 100 90 70 0 0 0
sensor_set_value 0x20 0 1 ${celsius} 0
${sensor(2, 'PS1 Status', 8, 0x6f)}
sensor_set_bit 0x20 0 2 0 1 0
sensor_set_bit 0x20 0 2 1 ${supplyFailed} 0
${sensor(3, 'Bay 1', 0x0d, 3)}
sensor_set_bit 0x20 0 3 1 1 0
mc_enable 0x20
`;

const lan = (port: number) => `name "test"
set_working_mc 0x20
startlan 1
addr 127.0.0.1 ${port}
priv_limit admin
allowed_auths_user md5
allowed_auths_admin md5
guid ${'01'.repeat(16)}
endlan
user 2 true "test" "test" admin 10 md5
`;

describe.runIf(hasPrograms('/usr/bin/ipmi_sim', '/usr/bin/ipmitool'))('a simulated BMC', () => {
  test.each([
    [40, 0, 'ok: Bay 1: no fault; CPU Temp: no fault; PS1 Status: no fault'],
    [75, 0, 'warning: CPU Temp: 75 degrees C'],
    [95, 0, 'critical: CPU Temp: 95 degrees C'],
    [40, 1, 'critical: PS1 Status: Presence detected, Failure detected'],
  ])('at %i degrees with %i failed power supplies', async (celsius, supplyFailed, expected) => {
    const port = await freePort();
    const target = `-I lan -H 127.0.0.1 -p ${port} -U test -P test`.split(' ');
    await using _bmc = await startService({
      user: 'nobody',
      prepare(directory) {
        writeFileSync(join(directory, 'lan.conf'), lan(port));
        writeFileSync(join(directory, 'board.emu'), board(celsius, supplyFailed));
      },
      command: (directory) => [
        'ipmi_sim',
        '-n',
        '-c',
        'lan.conf',
        '-f',
        'board.emu',
        '-s',
        directory,
      ],
      isReady: () => succeeds('ipmitool', ...target, 'mc', 'info'),
    });
    using pack = await packOnMachine(
      'ipmi',
      {},
      {
        paths: ['/dev/ipmi0', '/usr/bin/ipmitool'],
        run: (words, real) => real(words.toSpliced(1, 0, ...target)),
      },
    );
    expect(await pack.run()).toMatchObject({ state: 'ok', reason: '' });
    expect(await pack.verdicts.check('sensors')).toBe(expected);
    expect(pack.value('temperature.cpu temp')).toBe(celsius);
  });
});

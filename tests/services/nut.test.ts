// Covers: packs/nut
import { execFileSync } from 'node:child_process';
import { existsSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packOnMachine } from './support/pack-on-machine';
import { freePort, hasPrograms, startService, succeeds } from './support/service-program';

const [SERVER, DRIVER, CLIENT] = ['/lib/nut/upsd', '/lib/nut/dummy-ups', '/bin/upsc'];
const NAMES = ['rack', 'desk'];
const EVENTUALLY = { timeout: 60_000, interval: 500 };

let changes = 0;

/** The driver reloads its file when the modification time changes. */
function simulate(directory: string, name: string, status: string, more = ''): void {
  const path = join(directory, `${name}.dev`);
  const values = 'battery.charge: 80\nbattery.runtime: 720\nups.load: 35';
  writeFileSync(path, `${values}\nups.status: ${status}\n${more}`, { mode: 0o644 });
  changes += 1;
  utimesSync(path, changes, changes);
}

function configure(directory: string, port: number): void {
  const write = (name: string, text: string) => writeFileSync(join(directory, name), text);
  const sections = NAMES.map((name) => `[${name}]\ndriver = dummy-ups\nport = ${name}.dev\n`);
  write('ups.conf', `pollinterval = 1\n${sections.join('')}`);
  write('upsd.conf', `LISTEN 127.0.0.1 ${port}\nMAXAGE 4\n`);
  write('upsd.users', '');
  for (const name of NAMES) simulate(directory, name, 'OL');
}

const environment = (directory: string) => ({
  NUT_CONFPATH: directory,
  NUT_STATEPATH: directory,
  NUT_ALTPIDPATH: directory,
});

function startDriver(directory: string, name: string) {
  return startService({
    user: 'nut',
    command: () => [DRIVER, '-F', '-a', name],
    environment: () => environment(directory),
    isReady: () => existsSync(join(directory, `dummy-ups-${name}`)),
  });
}

test.runIf(hasPrograms(SERVER, DRIVER, CLIENT))(
  'each fault of a simulated UPS is reported for that UPS',
  async () => {
    const port = await freePort();
    await using server = await startService({
      user: 'nut',
      prepare: (directory) => configure(directory, port),
      command: () => [SERVER, '-F'],
      environment,
      isReady: () => succeeds(CLIENT, '-l', `127.0.0.1:${port}`),
    });
    await using rack = await startDriver(server.directory, 'rack');
    await using _desk = await startDriver(server.directory, 'desk');
    using pack = await packOnMachine('nut', { port });
    const eventually = (check: string) =>
      expect.poll(() => pack.run().then(() => pack.verdicts.check(check)), EVENTUALLY);

    await eventually('data').toMatch(/^ok/);
    const upsc = (name: string) =>
      Number(execFileSync(CLIENT, [`rack@127.0.0.1:${port}`, name], { stdio: 'pipe' }));
    expect(pack.value('count')).toBe(2);
    expect(pack.value('ups.rack.charge_percent')).toBe(upsc('battery.charge'));
    expect(pack.value('ups.rack.runtime')).toBe(upsc('battery.runtime'));
    expect(pack.value('ups.rack.load_percent')).toBe(upsc('ups.load'));
    expect(await pack.verdicts.groups()).toEqual(['nut']);
    for (const check of ['answers', 'power', 'battery', 'load', 'alarm'])
      expect(await pack.verdicts.check(check)).toMatch(/^ok/);

    simulate(server.directory, 'rack', 'OB');
    await eventually('power').toBe(
      'warning: UPS rack is on battery (80 % charged, 12 min of runtime)',
    );
    simulate(server.directory, 'rack', 'OB LB');
    await eventually('power').toMatch(/^critical: UPS rack is on battery and the battery is low/);
    simulate(server.directory, 'rack', 'OB LB CAL');
    simulate(server.directory, 'desk', 'ALARM OL', 'ups.alarm: No battery installed!\n');
    await eventually('power').toMatch(/^ok/);
    await eventually('alarm').toBe('warning: UPS desk reports an alarm: No battery installed!');
    simulate(server.directory, 'desk', 'OL RB OVER');
    await eventually('battery').toBe('warning: UPS desk needs a new battery');
    expect(await pack.verdicts.check('load')).toBe('critical: UPS desk is overloaded at 35 % load');

    rack.signal('SIGSTOP');
    await eventually('data').toMatch(/^critical: UPS rack is not monitored: its data is stale/);
    expect(pack.value('ups.rack.charge_percent')).toBeUndefined();
    await rack.kill();
    await eventually('data').toMatch(
      /^critical: UPS rack is not monitored: its driver is not connected/,
    );

    server.signal('SIGSTOP');
    await eventually('answers').toMatch(/^critical: .*timed out$/);
    await server.kill();
    await eventually('answers').toMatch(/^critical: .*connection refused$/);
  },
);

// @module-tag linux
import { rmSync } from 'node:fs';
import { afterEach, expect, test } from 'vitest';
import { ComplianceRig, rulePack } from './compliance-rig';

let rig: ComplianceRig;
afterEach(() => rig.stop());

/** A fake systemctl that records its arguments. */
function systemctl(): string {
  const log = rig.machine.at('/ran');
  rig.machine.put(
    '/bin/systemctl',
    `#!/bin/sh\necho "$*" >> ${log}\ntest ! -e ${log}.fails\n`,
    0o755,
  );
  return rig.machine.at('/bin/systemctl');
}

const settings = (program: string) => `
summary: x
mode: enforce
rules:
  - name: first
    file-content: {file: /etc/a, content: a}
    post_commands: [[${program}, daemon-reload], [${program}, restart, web], [${program}, status, web]]
  - name: second
    file-content: {file: /etc/b, content: b}
    post_commands: [[${program}, restart, web]]
`;

test('a service is restarted once for all rules of a file, and after all of them', async () => {
  rig = new ComplianceRig();
  rig.load({ web: settings(systemctl()) });
  const [first, second] = await rig.run('web');
  expect([first?.state, second?.state]).toEqual(['fixed', 'fixed']);
  expect(rig.machine.text('/ran')).toBe('daemon-reload\nrestart web\nstatus web\n');
  // Both rules share the same change.
  expect(first?.changes[2]).toBe(second?.changes[1]);
  expect((await rig.run('web')).map(({ state }) => state)).toEqual(['compliant', 'compliant']);
});

test('a pending command runs after an agent restart', async () => {
  rig = new ComplianceRig();
  const web = settings(systemctl());
  rig.load({ web });
  rig.machine.put('/ran.fails', '');
  expect(await rig.run('web')).toMatchObject([{ state: 'error' }, {}]);
  await rig.open.compliance.stop();
  systemctl();
  rig.machine.put('/ran', '');
  rmSync(rig.machine.at('/ran.fails'));
  const { compliance, generators } = rig.start();
  compliance.load([rulePack({ web })]);
  expect((await compliance.run('web')).rules.map(({ state }) => state)).toEqual(['fixed', 'fixed']);
  expect(rig.machine.text('/ran')).toBe('daemon-reload\nrestart web\nstatus web\n');
  await compliance.stop();
  await generators.stop();
});

test('a failed restart is an error of the requesting rules and is retried', async () => {
  rig = new ComplianceRig();
  rig.load({ web: settings(systemctl()) });
  rig.machine.put('/ran.fails', '');
  const states = async () => (await rig.run('web')).map(({ state }) => state);
  expect(await states()).toEqual(['error', 'error']);
  rig.machine.put('/bin/systemctl', '#!/bin/sh\n', 0o755);
  expect(await states()).toEqual(['fixed', 'fixed']);
});

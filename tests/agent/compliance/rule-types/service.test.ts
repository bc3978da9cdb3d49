// @module-tag linux
import { symlinkSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { createMachineView, type MachineView } from '@/agent/compliance/inspection/machine-view';
import { unitFacts } from '@/agent/compliance/inspection/service-managers';
import { service } from '@/agent/compliance/rule-types/service';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

/** As `systemctl show` of systemd 252 prints them. */
const ANSWERS = {
  ssh: 'LoadState=loaded\nActiveState=inactive\nUnitFileState=disabled\n',
  cron: 'LoadState=loaded\nActiveState=active\nUnitFileState=enabled\n',
  looping: 'LoadState=loaded\nActiveState=activating\nSubState=auto-restart\n',
  starting: 'LoadState=loaded\nActiveState=activating\nSubState=start\nNRestarts=0\n',
  static: 'LoadState=loaded\nUnitFileState=static\nWantedBy=\n',
  wanted: 'LoadState=loaded\nUnitFileState=static\nWantedBy=sysinit.target\n',
  runtime: 'LoadState=loaded\nUnitFileState=enabled-runtime\n',
  script: 'UnitFileState=generated\nSourcePath=/etc/init.d/script\nWantedBy=\n',
  noauto: 'UnitFileState=generated\nSourcePath=/etc/fstab\n',
  mounted: 'UnitFileState=generated\nSourcePath=/etc/fstab\nRequiredBy=local-fs.target\n',
  none: 'LoadState=not-found\nActiveState=inactive\nUnitFileState=\n',
};

function inspect(parameters: unknown) {
  const ask = async (name: string) => unitFacts(ANSWERS[name as keyof typeof ANSWERS]);
  const view = { service: ask } as unknown as MachineView;
  return service.inspect(service.parameters.parse(parameters), view);
}

test('a required service is enabled, then started', async () => {
  const { differences, changes } = await inspect({ service: 'ssh', running: true, enabled: true });
  expect(differences.map(({ expected, found }) => [expected, found])).toEqual([
    ['enabled', 'disabled'],
    ['active', 'inactive'],
  ]);
  expect(changes).toMatchObject([
    { words: ['systemctl', 'enable', '--', 'ssh'] },
    { words: ['systemctl', 'start', '--', 'ssh'] },
  ]);
});

test('a compliant service needs no change', async () => {
  expect((await inspect({ service: 'cron', running: true, enabled: 'yes' })).changes).toEqual([]);
});

test('a missing service is drift only if required', async () => {
  const wanted = await inspect({ service: 'none', running: true });
  expect(wanted).toMatchObject({ changes: [], differences: [{ found: 'no such service' }] });
  expect((await inspect({ service: 'none', running: false })).differences).toEqual([]);
});

test('OpenRC is detected by its runtime files and queried with its own commands', async () => {
  machine.put('/run/openrc/softlevel', 'default');
  machine.put('/etc/init.d/sshd', '');
  machine.put('/run/openrc/started/x', '');
  symlinkSync('/etc/init.d/sshd', machine.at('/run/openrc/started/sshd'));
  const wanted = { service: 'sshd', running: true, enabled: true };
  expect((await machine.inspect(service, wanted)).changes).toMatchObject([
    { words: ['rc-update', 'add', 'sshd', 'default'] },
  ]);
});

test('System V status comes from the init script', async () => {
  machine.put('/etc/rc3.d/x', '');
  symlinkSync('../init.d/sshd', machine.at('/etc/rc3.d/S02sshd'));
  machine.put('/etc/init.d/sshd', '');
  const wanted = { service: 'sshd', running: true, enabled: false };
  expect((await machine.inspect(service, wanted)).changes).toMatchObject([
    { words: ['update-rc.d', 'sshd', 'disable'] },
    { words: ['/etc/init.d/sshd', 'start'] },
  ]);
});

test('an init script that times out does not count as stopped', async () => {
  machine.put('/etc/init.d/cups', '');
  const exit = { is: 'failed', reason: 'timed out after 10 s' } as const;
  const view = createMachineView({ root: machine.root, run: async () => exit });
  const parameters = service.parameters.parse({ service: 'cups', running: false });
  await expect(service.inspect(parameters, view)).rejects.toThrow('status failed: timed out');
});

test.each([
  ['looping', { running: true }, ['restarting']],
  ['looping', { running: false }, ['restarting']],
  ['starting', { running: true }, []],
  ['static', { enabled: false }, []],
  ['wanted', { enabled: true }, []],
  ['wanted', { enabled: false }, ['started by sysinit.target']],
  ['script', { enabled: true }, ['generated']],
  ['script', { enabled: false }, []],
  ['noauto', { enabled: true }, ['not started by any unit']],
  ['mounted', { enabled: true }, []],
  ['mounted', { enabled: false }, ['started by local-fs.target']],
  ['runtime', { enabled: false }, ['enabled-runtime']],
  ['runtime', { enabled: true }, ['enabled-runtime']],
])('a %s unit with %j reports %j', async (name, wanted, expected) => {
  const { differences } = await inspect({ service: name, ...wanted });
  expect(differences.map(({ found }) => found)).toEqual(expected);
});

test.each([
  ['disabled', 'disabled', true, 'enable'],
  ['enabled', 'disabled', true, 'enable'],
  ['enabled', 'static', true, undefined],
  ['enabled', 'disabled', false, 'disable'],
  ['disabled', 'disabled', false, undefined],
])(
  'an alias of an indirect unit with socket %s, timer %s and enabled: %s',
  async (socket, timer, enabled, verb) => {
    machine.put('/run/systemd/system/x', '');
    const outputs: Record<string, string> = {
      'show alias.service': 'Id=a.service\nUnitFileState=indirect\n',
      'cat a.service': '[Install]\nAlso=%N.socket \\\n a.timer\n',
      'show a.socket': `UnitFileState=${socket}\n`,
      'show a.timer': `UnitFileState=${timer}\n`,
    };
    const view = createMachineView({
      root: machine.root,
      run: async (words) => ({
        is: 'ended',
        code: 0,
        stdout: outputs[`${words[1]} ${words.at(-1)}`] ?? '',
        stderr: '',
      }),
    });
    const { changes } = await service.inspect({ service: 'alias', enabled }, view);
    expect(changes).toMatchObject(verb ? [{ words: ['systemctl', verb, '--', 'a.service'] }] : []);
  },
);

test.each([
  [{ running: false, enabled: false }, 'active', 'enabled', 'running: false, enabled: false'],
  [{ running: false }, 'active', 'enabled', 'running: false}'],
  [{ enabled: false }, 'inactive', 'enabled', 'enabled: false}'],
  [{ running: false, enabled: false }, 'inactive', 'disabled', undefined],
  [{ running: false }, 'inactive', 'enabled', undefined],
])(
  '%j with a socket that is %s and %s names a rule with %s',
  async (wanted, runs, starts, keys) => {
    const units: Record<string, string> = {
      ssh: `${ANSWERS.ssh}TriggeredBy=ssh.socket\n`,
      'ssh.socket': `ActiveState=${runs}\nUnitFileState=${starts}\n`,
    };
    const view = { ...machine.view, service: async (name: string) => unitFacts(units[name] ?? '') };
    const parameters = service.parameters.parse({ service: 'ssh', ...wanted });
    const { differences, changes, remark } = await service.inspect(parameters, view);
    expect([differences.length, changes]).toEqual([keys ? 1 : 0, []]);
    expect(remark).toEqual(keys && expect.stringContaining(`{service: ssh.socket, ${keys}`));
  },
);

/** A host whose `systemctl show` prints these properties for each unit. */
function systemdWith(units: Record<string, string>): MachineView {
  machine.put('/run/systemd/system/x', '');
  const run = async (words: readonly string[]) => {
    const shown = words.slice(4).map((unit) => units[unit] ?? ANSWERS.none);
    return { is: 'ended', code: 0, stdout: shown.join('\n'), stderr: '' } as const;
  };
  return createMachineView({ root: machine.root, run });
}

test.each([
  ['ssh', ANSWERS.ssh, 'yes', 1],
  ['ssh', ANSWERS.none, 'yes', 1],
  ['ssh', 'LoadState=masked\n', 'yes', 1],
  ['sshd', ANSWERS.ssh, 'yes', 1],
  ['ssh', ANSWERS.ssh, 'no', 0],
])('stopped %s as %j, with a socket with Accept=%s', async (name, unit, accept, count) => {
  const view = systemdWith({
    'ssh.service': unit,
    'sshd.service': `Id=ssh.service\n${unit}`,
    'ssh.socket': `Accept=${accept}\n${ANSWERS.cron}`,
  });
  const { differences, changes } = await service.inspect({ service: name, running: false }, view);
  expect([differences.length, changes]).toEqual([count, []]);
});

test.each([
  ['a.service', 'loaded', 1],
  ['alias.service', 'loaded', 1],
  ['removed-alias.service', 'loaded', 0],
  ['a.service', 'masked', 0],
])('D-Bus activation through %s of a %s unit gives %i differences', async (unit, state, count) => {
  machine.put('/run/dbus/system_bus_socket', '');
  machine.put('/usr/share/dbus-1/system-services/org.a.service', `SystemdService=${unit}\n`);
  const view = systemdWith({
    'a.service': `LoadState=${state}\nBusName=org.a\nNames=a.service alias.service\n`,
  });
  const { differences } = await service.inspect({ service: 'a', enabled: false }, view);
  expect(differences).toHaveLength(count);
});

// @module-tag linux
import { beforeEach, expect, test, vi } from 'vitest';
import { createMachineView } from '@/agent/compliance/inspection/machine-view';
import {
  approveChange,
  previewChange,
} from '@/agent/compliance/inspection/packages/simulate-change';
import {
  apkTransaction,
  dnfTransaction,
} from '@/agent/compliance/inspection/packages/simulation-output';
import { type Change, changeText } from '@/agent/compliance/planning/change';
import { packageInstalled } from '@/agent/compliance/rule-types/package';
import { SmallMachine } from './small-machine';

const CONFLICT =
  'Remv app [1]\nRemv db:i386 [1]\nInst lib (1 localhost [all])\nInst client (1 localhost [all])\n';
let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
  machine.put(
    '/var/lib/dpkg/status',
    'Package: db\nStatus: install ok installed\nVersion: 1:2-1\nProvides: a (= 1), sql\n',
  );
  return () => machine.remove();
});

const printing = (stdout: string, code = 0) =>
  vi.fn(async () => ({ is: 'ended', code, stdout, stderr: '' }) as const);

async function commandFor(wanted: object, program = 'apt-get'): Promise<Change> {
  machine.put(`/usr/bin/${program}`, '');
  return (await machine.inspect(packageInstalled, wanted)).changes.at(-1) as Change;
}

test('other packages are named, and removed only if listed', async () => {
  const approve = async (allow_removal: string) =>
    approveChange(await commandFor({ packages: 'client', allow_removal }), printing(CONFLICT));
  await expect(approve('')).rejects.toThrow('would remove app, db;');
  await expect(approve('db')).rejects.toThrow('would remove app;');
  expect(changeText(await approve('db,app'))).toContain(
    '(also removes app, db; also installs or upgrades lib)',
  );
});

test('a failed simulation is unknown in a plan, and stops the change', async () => {
  const change = await commandFor({ packages: 'client' }, 'dnf');
  const run = printing('No match', 1);
  expect(changeText((await previewChange(change, run)).change)).toContain('unknown');
  await expect(approveChange(change, run)).rejects.toThrow('No match');
});

test.each([
  [{ packages: 'x,y' }, /--no-remove .* install -- x y$/],
  [{ packages: 'db', version: '1:1-1' }, /--allow-downgrades install -- db=1:1-1$/],
  [{ packages: 'db', installed: false }, /Pre-Install-Pkgs.*" db ".* remove -- db$/],
])('%j is one limited apt command', async (wanted, pattern) => {
  expect(changeText(await commandFor(wanted))).toMatch(pattern);
});

test.each([
  ['(none)', 1],
  ['3', 2],
])(
  'audits query a provided name with candidate %s once, and simulate nothing',
  async (candidate, count) => {
    machine.put('/usr/bin/apt-get', '');
    machine.put('/var/lib/apt/lists/site_Packages.lz4', '');
    const run = printing(`sql:\n  Installed: (none)\n  Candidate: ${candidate}\n`);
    const view = createMachineView({ root: machine.root, run });
    const inspect = () =>
      packageInstalled.inspect({ packages: ['sql', 'client'], installed: true }, view);
    await inspect();
    expect((await inspect()).differences).toHaveLength(count);
    expect(run).toHaveBeenCalledOnce();
  },
);

test("dnf5's replaced version is no removal, unlike an obsoleted package", () => {
  const output =
    'Upgrading:\n a.b noarch 2 r\n   replacing a.b noarch 1 r\n   replacing old noarch 1 r\n\nTransaction Summary:\n Upgrading: 1 package\n';
  expect(dnfTransaction(output, 1)).toEqual({ installs: ['a.b'], removes: ['old'] });
});

test('apk pads its counter and tags names', () => {
  expect(apkTransaction('( 1/10) Purging a (1)\n(10/10) Installing b@edge (1)\n', 0)).toEqual({
    installs: ['b'],
    removes: ['a'],
  });
});

test('without an apt index, a provider neither satisfies a name nor is removed', async () => {
  expect(changeText(await commandFor({ packages: 'sql' }))).toMatch(/install -- sql$/);
  expect(await commandFor({ packages: 'sql', installed: false })).toBeUndefined();
});

test.each([
  [true, 'Nothing to do.\n', 0, []],
  [true, 'Installing:\n sql noarch 1\n\nTransaction Summary\n', 1, ['not installed']],
  [true, 'Error: conflicting requests\n', 1, ['not installed']],
  [false, 'Nothing to do.\n', 0, []],
  [false, 'Removing:\n db noarch 1\n\nTransaction Summary\n', 1, ['provided by db']],
])('installed: %s with a provider follows dnf: %j', async (installed, output, code, expected) => {
  machine.put('/usr/bin/dnf', '');
  const run = ([program]) => (program === 'rpm' ? printing('db\n') : printing(output, code))();
  const view = createMachineView({ root: machine.root, run });
  const { differences, changes } = await packageInstalled.inspect(
    { packages: ['sql'], installed },
    view,
  );
  expect(differences.map(({ found }) => found)).toEqual(expected);
  expect(changes.map(changeText).join()).not.toContain('remove');
});

test('a provider stops counting as soon as the index has the real package', async () => {
  let dnf = printing('Nothing to do.\n');
  const run = ([program]) => (program === 'rpm' ? printing('db\n') : dnf)();
  const { provider } = createMachineView({ root: machine.root, run });
  expect(await provider('sql', 'dnf', 'install')).toBe('db');
  dnf = printing('Installing:\n sql noarch 1\n\nTransaction Summary\n', 1);
  expect(await provider('sql', 'dnf', 'install')).toBeUndefined();
});

// @module-tag linux
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, renameSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { isNewer } from '@/agent/compliance/inspection/directories/release-order';
import { directory } from '@/agent/compliance/rule-types/directory';
import { allowlistRefusal } from '@/agent/compliance/safeguards/allowlist';
import { previewRules } from '@/agent/preview/preview-rules';
import { rulePack } from '../compliance-rig';
import { runRule, runRules } from '../enforce-rules';
import { SiteRig, write } from '../pass/site-rig';

let rig: SiteRig;
beforeEach(() => {
  rig = new SiteRig();
  showProcess(process.pid);
});
afterEach(() => rig.stop());

const gone = (path: string) => ({
  directory: { directory: path, present: false, recursive: true },
});
const keep = (count: number) => ({ directory: { directory: '/app/releases', keep_newest: count } });
const left = () => rig.machine.names('/app/releases');

function showProcess(pid: number): void {
  mkdirSync(rig.machine.at('/proc'), { recursive: true });
  symlinkSync(`/proc/${pid}`, rig.machine.at(`/proc/${pid}`));
}

/** Creates them in this order, each after the file system's clock has advanced. */
function release(...names: string[]): void {
  for (const name of names) {
    rig.machine.put(`/app/releases/${name}/run`, 'sleep 60; :\n');
    execFileSync('sleep', ['0.02']);
  }
}

test('a tree is previewed and removed without following links, and an undo says that it is lost', async () => {
  const { machine } = rig;
  machine.put('/srv/old/sub/file', '');
  machine.put('/srv/kept/data', 'kept');
  symlinkSync(machine.at('/srv/kept'), machine.at('/srv/old/sub/link'));
  writeFileSync(Buffer.concat([Buffer.from(machine.at('/srv/old/sub/')), Buffer.of(0xff)]), '');
  await runRule(rig, gone('/srv/old'), 'audit');
  expect((await rig.open.compliance.plan())[0].planned).toMatchObject([
    {
      text: 'permanently remove /srv/old and everything in it',
      diff: expect.stringContaining('-sub'),
    },
  ]);
  const { state, changes } = await runRule(rig, gone('/srv/old'));
  expect([state, machine.names('/srv'), machine.text('/srv/kept/data')]).toEqual([
    'fixed',
    ['kept'],
    'kept',
  ]);
  await expect(rig.open.enforcer.undo(changes[0])).rejects.toThrow('/srv/old cannot be restored');
});

test('without recursive, only an empty directory is removed', async () => {
  rig.machine.put('/srv/full/file', '');
  mkdirSync(rig.machine.at('/srv/empty'));
  const rule = (name) => ({ directory: { directory: `/srv/${name}`, present: false } });
  expect((await runRule(rig, rule('full'))).reason).toContain('not empty');
  expect((await runRule(rig, rule('empty'))).state).toBe('fixed');
  expect(rig.machine.names('/srv')).toEqual(['full']);
});

test('system, home and agent directories are refused', async () => {
  const { machine } = rig;
  machine.put('/etc/passwd', 'db:x:70:70::/srv/db/home:/bin/sh\n');
  symlinkSync('export/people', machine.at('/home'));
  const paths = [
    ...['/etc', '/etc/ssh', '/usr', '/usr/lib/x', '/var', '/var/lib', '/var/lib/dpkg/info'],
    ...[
      '/srv/db',
      '/srv/db/home',
      '/export/people',
      '/export/people/ada',
      '/data',
      '/data/x',
      '/owner',
    ],
  ];
  for (const path of paths) machine.put(`${path}/file`, '');
  const results = await runRules(
    rig,
    paths.map((path) => ({ ...gone(path), after: [] })),
  );
  for (const { reason } of results) expect(reason).toContain('is never removed');
  expect(paths.filter((path) => !existsSync(machine.at(`${path}/file`)))).toEqual([]);
  const pruning = { directory: { directory: '/var/lib', keep_newest: 1 } };
  machine.put('/var/lib/other/file', '');
  expect((await runRule(rig, pruning)).reason).toContain('never removes');
});

test.each(['/', '/opt/app/', '/opt//data', '/opt/app/..', '/opt/./app'])(
  '%s is not a valid path for a removal',
  (path) => {
    for (const more of [{ present: false, recursive: true }, { keep_newest: 2 }])
      expect(directory.parameters.safeParse({ directory: path, ...more }).success).toBe(false);
  },
);

test.each([0, '', ' ', -1, 1.5, null, true])('keep_newest rejects %j', (keep_newest) => {
  expect(directory.parameters.safeParse({ directory: '/a', keep_newest }).success).toBe(false);
});

test('a directory that is swapped after its inspection is left alone', async () => {
  const { machine } = rig;
  machine.put('/srv/old/file', '');
  machine.put('/srv/kept/data', 'kept');
  const [change] = (await machine.inspect(directory, gone('/srv/old').directory)).changes;
  renameSync(machine.at('/srv/old'), machine.at('/srv/moved'));
  symlinkSync('kept', machine.at('/srv/old'));
  await expect(machine.writer.removeTree(change, '.fresh')).rejects.toThrow('cannot be removed');
  expect((await runRule(rig, gone('/srv/old'))).reason).toContain('a link exists');
  renameSync(machine.at('/srv/old'), machine.at('/srv/link'));
  renameSync(machine.at('/srv/kept'), machine.at('/srv/old'));
  await expect(machine.writer.removeTree(change, '.fresh')).rejects.toThrow('modified by another');
  expect(machine.text('/srv/old/data')).toBe('kept');
  renameSync(machine.at('/srv/moved'), machine.at('/srv/.fresh'));
  await machine.writer.completeRemoval(change, '.fresh');
  expect(machine.names('/srv')).toEqual(['link', 'old']);
});

test('the allowlist must cover the parent', () => {
  const change = { is: 'remove-tree', path: '/srv/old', inode: '1', entries: [] } as const;
  const refusal = (path) =>
    allowlistRefusal({ enforce: ['*'], files: [path], exec: [] }, change, 'directory');
  expect([refusal('/srv/old'), refusal('/srv/old/')].every(Boolean)).toBe(true);
  expect(refusal('/srv/')).toBeUndefined();
});

test('a tree in which another rule manages a file stays', async () => {
  const file = { 'file-content': { file: '/srv/old/conf', content: '' } };
  rig.machine.put('/srv/old/conf', '');
  expect((await runRules(rig, [gone('/srv/old'), file]))[0].reason).toContain(
    'manages /srv/old/conf',
  );
});

const canMount = spawnSync('unshare', ['--mount', 'true']).status === 0;

test.runIf(canMount).each([
  ['/srv/kept', '/srv/old/sub', 'is a mount point'],
  ['/srv/kept', '/srv/old', 'is a mount point'],
  ['/srv/old/sub', '/srv/kept', 'is mounted at'],
])(
  'a bind mount of %s at %s prevents the removal',
  (source, point, reason) => {
    const { machine } = rig;
    machine.put('/srv/old/sub/file', '');
    machine.put('/srv/kept/data', 'kept');
    const script = 'mount --bind "$1" "$2" && shift 2 && exec "$@"';
    const program = [
      process.execPath,
      '--import',
      'tsx',
      'tests/agent/compliance/remove-in-namespace.ts',
    ];
    const words = ['--mount', 'sh', '-c', script, 'sh', machine.at(source), machine.at(point)];
    const output = execFileSync('unshare', [...words, ...program, machine.root, '/srv/old'], {
      encoding: 'utf8',
    });
    expect(output.split('\n').filter(Boolean)).toEqual(
      Array(reason === 'is mounted at' ? 1 : 2).fill(expect.stringContaining(reason)),
    );
    expect([machine.text('/srv/kept/data'), machine.text('/srv/old/sub/file')]).toEqual([
      'kept',
      '',
    ]);
  },
  60_000,
);

test('the newest releases stay, whatever was edited later', async () => {
  release('f3a', '0be', 'c41', '.cache', 'lost+found', '9d2');
  rig.machine.put('/app/releases/f3a/repaired', '');
  rig.machine.put('/app/releases/notes', '');
  const hasTimes = statSync(rig.machine.at('/app')).birthtimeMs > 0;
  expect((await runRule(rig, keep(2))).state).toBe(hasTimes ? 'fixed' : 'unknown');
  const older = hasTimes ? [] : ['0be', 'f3a'];
  expect(left()).toEqual(['.cache', '9d2', 'c41', 'lost+found', 'notes', ...older].sort());
});

test('an old version that is created again displaces no later one', () => {
  const at = (name, time) => ({ name, createdNs: BigInt(time) });
  expect(isNewer(at('app-1.9', 2), at('app-1.10', 1))).toBe(false);
  expect(isNewer(at('app-1.10', 1), at('app-1.9', 2))).toBe(false);
  expect(isNewer(at('app-1.10', 2), at('app-1.9-rc1', 1))).toBe(true);
  expect(isNewer(at('20270105', 0), at('20261231', 0))).toBe(true);
  expect(isNewer(at('3fa', 2), at('12bc', 1))).toBe(true);
});

test('releases that a link, a rule or a process uses stay', async () => {
  const { machine } = rig;
  release('1', '2', '3', '4', '5', '6', '7', '8', '10');
  symlinkSync('releases/2', machine.at('/app/current'));
  symlinkSync('/app/releases/3/run', machine.at('/app/releases/previous'));
  for (const child of [
    spawn('sleep', ['60'], { cwd: machine.at('/app/releases/5') }),
    spawn('sh', ['-c', 'read line', machine.at('/app/releases/6/run')]),
    spawn('sh', ['-c', 'exec 3<releases/7/run; echo; read line'], { cwd: machine.at('/app') }),
  ]) {
    onTestFinished(() => void child.kill());
    if (child.spawnargs.at(-1).startsWith('exec')) await once(child.stdout, 'data');
    showProcess(child.pid);
  }
  await runRules(rig, [
    keep(1),
    { 'file-rights': { file: '/app/releases/4/run', permissions: '644' } },
  ]);
  expect(left()).toEqual(['10', '2', '3', '4', '5', '6', '7', 'previous']);
  expect((await rig.run('site'))[0].state).toBe('compliant');
});

test('a release that is a home directory stays, and does not keep the others', async () => {
  release('1', '2', '3');
  rig.machine.put('/etc/passwd', 'app:x:70:70::/home/app:/bin/sh\n');
  mkdirSync(rig.machine.at('/home'));
  symlinkSync('/app/releases/1', rig.machine.at('/home/app'));
  await runRule(rig, keep(1));
  expect(left()).toEqual(['1', '3']);
});

test('the preview of a release lists the one that it displaces', async () => {
  release('1', '2');
  const rules = [{ name: 'new', directory: { directory: '/app/releases/3' } }, keep(2)];
  const draft = rulePack({ site: JSON.stringify({ summary: 'x', mode: 'enforce', rules }) });
  const { passes } = rig.open;
  const deps = {
    passes,
    nodes: { members: () => [], nodeId: '' },
    evaluator: passes.deps.evaluator,
  };
  const [, pruning] = await previewRules([], [draft], new Set(['test']), deps);
  expect(pruning.changes).toMatchObject([
    { text: expect.stringContaining('remove /app/releases/1 ') },
  ]);
  expect(left()).toEqual(['1', '2']);
  await runRules(rig, rules);
  expect(left()).toEqual(['2', '3']);
});

test('nothing is removed unless the processes can be listed', async () => {
  release('1', '2');
  renameSync(rig.machine.at('/proc'), rig.machine.at('/hidden'));
  expect([(await runRule(rig, keep(1))).state, left()]).toEqual(['unknown', ['1', '2']]);
});

test('nothing is removed while a rule does not know its release', async () => {
  release('1', '2');
  const unknown = { directory: { directory: '/app/releases/{{collector.system.missing}}' } };
  expect((await runRules(rig, [keep(1), unknown]))[0].reason).toContain('is unknown');
  expect(left()).toEqual(['1', '2']);
});

test.each([
  ['good', ['2'], '2'],
  ['bad', ['1', '2'], '1'],
])(
  'the previous release is removed only after a %s one has started',
  async (content, kept, current) => {
    release('1', '2');
    rig.machine.put('/app/releases/1/name', '1');
    rig.machine.put('/app/releases/2/name', '2');
    symlinkSync('releases/1', rig.machine.at('/app/current'));
    const post_commands = [rig.reload];
    const link = {
      name: 'link',
      symlink: { link: '/app/current', target: 'releases/2' },
      post_commands,
    };
    rig.deploy({ rules: { site: [write('a', content, { post_commands }), link, keep(1)] } });
    await rig.wait();
    expect([left(), rig.machine.text('/app/current/name')]).toEqual([kept, current]);
  },
);

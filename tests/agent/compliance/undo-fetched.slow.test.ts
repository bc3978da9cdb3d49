import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  chmodSync,
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ComplianceRig } from './compliance-rig';

let rig: ComplianceRig;
beforeEach(() => {
  rig = new ComplianceRig();
});
afterEach(() => rig.stop());

/** Bytes that are invalid as text. */
const [OLD, NEW] = [Buffer.from([0xff, 0, 1]), Buffer.from([0xff, 0, 2])];

/** Enforces one rule and rolls back its changes. */
async function enforce(rule: string) {
  rig.load({ one: `summary: x\nmode: enforce\nrule:\n  ${rule}\n` });
  const [result] = await rig.run('one');
  return { ...result, undo: () => rig.open.enforcer.undo(result?.changes.at(-1) ?? '') };
}

const bytes = (path: string) =>
  existsSync(rig.machine.at(path)) ? readFileSync(rig.machine.at(path)) : undefined;

test('rollback restores a file replaced by a download, with its permissions, and can be undone', async () => {
  const server: Server = createServer((_, response) => response.end(NEW));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  try {
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/tool`;
    const sha256 = createHash('sha256').update(NEW).digest('hex');
    rig.machine.put('/opt/tool', '', 0o700);
    writeFileSync(rig.machine.at('/opt/tool'), OLD);
    const wanted = `{url: "${url}", file: /opt/tool, sha256: ${sha256}, permissions: "0755"}`;
    const { state, undo } = await enforce(`get-url: ${wanted}`);
    expect([state, bytes('/opt/tool')]).toEqual(['fixed', NEW]);
    const undone = await undo();
    expect([bytes('/opt/tool'), rig.machine.mode('/opt/tool')]).toEqual([OLD, 0o700]);
    await rig.open.enforcer.undo(undone);
    expect([bytes('/opt/tool'), rig.machine.mode('/opt/tool')]).toEqual([NEW, 0o755]);
    chmodSync(rig.machine.at('/opt/tool'), 0o644);
    await expect(undo()).rejects.toThrow('have changed since');
    writeFileSync(rig.machine.at('/opt/tool'), 'by a person');
    await expect(undo()).rejects.toThrow('modified by another process');
  } finally {
    server.close();
  }
});

/** An archive with an existing file, a new file and a link. */
function archive(name: string): void {
  const { machine } = rig;
  machine.put('/source/site/bin/run', '', 0o755);
  writeFileSync(machine.at('/source/site/bin/run'), NEW);
  machine.put('/source/site/v2', 'x');
  symlinkSync('bin/run', machine.at('/source/site/now'));
  const words = name.endsWith('.zip')
    ? ['zip', '--quiet', '--recurse-paths', '--symlinks', machine.at(name), 'site']
    : ['tar', '-czf', machine.at(name), 'site'];
  execFileSync(words[0] ?? '', words.slice(1), { cwd: machine.at('/source') });
}

const unpack = 'archive: {file: /opt/site.tgz, directory: /opt, creates: /opt/site/v2}';

const hasZip = existsSync('/usr/bin/zip') && existsSync('/usr/bin/unzip');

test.each([{ end: 'tgz' }, ...(hasZip ? [{ end: 'zip' }] : [])])(
  'a .$end is extracted once; rollback restores replaced files and removes new ones',
  async ({ end }) => {
    const { machine } = rig;
    const unpack = `archive: {file: /opt/site.${end}, directory: /opt, creates: /opt/site/v2}`;
    machine.put('/opt/site/bin/run', '', 0o700);
    writeFileSync(machine.at('/opt/site/bin/run'), OLD);
    machine.put('/opt/site/own', 'of somebody');
    expect((await enforce(unpack)).reason).toContain(`/opt/site.${end} does not exist`);
    archive(`/opt/site.${end}`);
    const { state, undo } = await enforce(unpack);
    expect([state, bytes('/opt/site/bin/run')]).toEqual(['fixed', NEW]);
    expect(machine.mode('/opt/site/bin/run')).toBe(0o755);
    expect(bytes('/opt/site/now')).toEqual(NEW);
    expect((await enforce(unpack)).state).toBe('compliant');
    await undo();
    expect([bytes('/opt/site/bin/run'), machine.mode('/opt/site/bin/run')]).toEqual([OLD, 0o700]);
    expect([machine.names('/opt/site'), machine.names('/opt')]).toEqual([
      ['bin', 'own'],
      ['site', `site.${end}`],
    ]);
  },
);

test('an archive that cannot be unpacked whole changes nothing', async () => {
  const { machine } = rig;
  machine.put('/opt/site/bin/run', 'old');
  machine.put('/opt/site/now/file', 'a directory in the place of the link');
  archive('/opt/site.tgz');
  const { state, reason } = await enforce(unpack);
  expect([state, reason]).toEqual(['error', expect.stringContaining('/opt/site/now')]);
  expect([machine.text('/opt/site/bin/run'), machine.names('/opt/site')]).toEqual([
    'old',
    ['bin', 'now'],
  ]);
});

test('a pause during extraction leaves no changes', async () => {
  const { machine, open } = rig;
  machine.put('/opt/site/bin/run', 'old');
  archive('/opt/site.tgz');
  let isPaused = false;
  vi.spyOn(open.pause, 'reason').mockImplementation(() => {
    isPaused ||= machine.text('/opt/site/bin/run') !== 'old';
    return isPaused ? 'somebody paused' : undefined;
  });
  expect((await enforce(unpack)).reason).toContain('somebody paused');
  expect([machine.text('/opt/site/bin/run'), machine.names('/opt/site')]).toEqual(['old', ['bin']]);
});

test('an extraction that cannot be rolled back names its files and keeps their backups', async () => {
  const { machine, open } = rig;
  machine.put('/opt/site/bin/run', 'old');
  archive('/opt/site.tgz');
  const reason = vi.spyOn(open.pause, 'reason').mockImplementation(() => {
    if (machine.text('/opt/site/bin/run') === 'old') return undefined;
    if (!bytes('/held')) linkSync(machine.at('/opt/site/bin/run'), machine.at('/held'));
    return 'somebody paused';
  });
  const failure = (await enforce(unpack)).reason ?? '';
  expect(failure).toContain('failed to restore /opt/site/bin/run');
  reason.mockRestore();
  unlinkSync(machine.at('/held'));
  await open.enforcer.undo(/compliance undo ([\w-]+)/.exec(failure)?.[1] ?? '');
  expect(machine.text('/opt/site/bin/run')).toBe('old');
});

test('an interrupted extraction is rolled back on restart', async () => {
  const { machine } = rig;
  machine.put('/opt/site/bin/run', 'old');
  archive('/opt/site.tgz');
  await enforce(unpack);
  // The state after a kill: the change has started, and one file is still missing.
  const journal = machine.at('/data/compliance/changes');
  const [entry = ''] = readdirSync(journal).filter((name) => name.endsWith('.json'));
  renameSync(join(journal, entry), join(journal, `${entry}.begun`));
  unlinkSync(machine.at('/opt/site/v2'));
  const next = rig.start();
  await expect.poll(() => readdirSync(journal), { timeout: 20_000 }).toEqual(['retention-time']);
  await next.compliance.stop();
  await next.generators.stop();
  expect([machine.text('/opt/site/bin/run'), machine.names('/opt/site')]).toEqual(['old', ['bin']]);
});

test('a link that redirects extraction is not followed', async () => {
  const { machine } = rig;
  archive('/archive.tgz');
  mkdirSync(machine.at('/opt'));
  mkdirSync(machine.at('/victim'));
  symlinkSync('../victim', machine.at('/opt/site'));
  const { state, reason } = await enforce(unpack.replace('/opt/site.tgz', '/archive.tgz'));
  expect([state, reason]).toEqual(['error', expect.stringContaining('symlinks are not followed')]);
  expect(machine.names('/victim')).toEqual([]);
});

test('a checkout rolls back to the previous branch', async () => {
  const { machine } = rig;
  const git = (...words: string[]) => {
    const author = ['-c', 'user.name=a', '-c', 'user.email=a@example.org'];
    const all = ['-C', machine.at('/site'), ...author, ...words];
    return execFileSync('git', all, { encoding: 'utf8' }).trim();
  };
  machine.put('/site/file', 'one');
  git('init', '--quiet', '--initial-branch=own');
  git('add', '.');
  git('commit', '--quiet', '-m', 'one');
  machine.put('/site/file', 'two');
  git('commit', '--quiet', '-a', '-m', 'two');
  const two = git('rev-parse', 'HEAD');
  git('reset', '--quiet', '--hard', 'HEAD~1');
  const url = machine.at('/site');
  const { undo } = await enforce(`git-checkout: {directory: /site, url: ${url}, commit: ${two}}`);
  expect(machine.text('/site/file')).toBe('two');
  await undo();
  expect([machine.text('/site/file'), git('branch', '--show-current')]).toEqual(['one', 'own']);
});

import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createMachineFacts } from '@/agent/monitoring/expression/machine-facts';
import { createFileGuard } from '@/agent/platform/private-files';
import logAlerts from '@/packs/system/collectors/log_alerts';
import { PackRig } from '../../packs/pack-rig';

const SECRET = 'correct horse battery';
const { signal } = new AbortController();

/** A secret file whose value is no longer stored, a data directory, and a stored secret. */
function protectedHost(given?: string) {
  const root = given ?? fs.mkdtempSync(join(tmpdir(), 'opsbro-private-'));
  if (given === undefined) onTestFinished(() => fs.rmSync(root, { recursive: true }));
  const at = (name: string): string => join(root, name);
  const write = (name: string, text: string, mode = 0o600): string => {
    fs.mkdirSync(dirname(at(name)), { recursive: true });
    fs.writeFileSync(at(name), text, { mode });
    return at(name);
  };
  const guard = createFileGuard({
    privatePaths: [at('data'), at('absent')],
    publicPaths: [at('data/log')],
    secretFiles: () => [at('etc/site.key'), at('etc/deleted.key'), at('key.log')],
    secrets: () => [SECRET, 'postgres'],
  });
  const facts = createMachineFacts({ cluster: {} as never, environment: {} }).withGuard(guard);
  write('etc/site.key', 'a former secret');
  write('data/compliance/changes/1.json', 'a backup');
  return { at, write, guard, facts };
}

type ProtectedHost = ReturnType<typeof protectedHost>;

function descriptorOf(path: string): string {
  const fd = fs.openSync(path, 'r');
  onTestFinished(() => fs.closeSync(fd));
  return `/proc/${process.pid}/fd/${fd}`;
}

function linked(link: typeof fs.linkSync, target: string, path: string): string {
  link(target, path);
  return path;
}

const SPELLINGS: Readonly<Record<string, (path: string, host: ProtectedHost) => string>> = {
  'its path': (path) => path,
  'dots and slashes': (path, { at }) => `${at('etc')}/..//.${path.slice(at('').length)}`,
  'a symbolic link': (path, { at }) => linked(fs.symlinkSync, path, at('link')),
  'a link to its directory': (path, { at }) =>
    path.replace(dirname(path), linked(fs.symlinkSync, dirname(path), at('link'))),
  'a hard link': (path, { at }) => linked(fs.linkSync, path, at('link')),
  "a process's root": (path) => `/proc/self/root${path}`,
  'an open descriptor': descriptorOf,
  'the descriptor of a replaced version': (path, { write }) => {
    const descriptor = descriptorOf(path);
    fs.renameSync(write('next', 'new'), path);
    return descriptor;
  },
};

async function expectRefusal({ facts }: ProtectedHost, path: string, why: RegExp): Promise<void> {
  await expect(facts.readText(path, 100, signal)).rejects.toThrow(why);
  await expect(facts.fileDigest(path, 'sha256', signal)).rejects.toThrow(why);
}

describe.runIf(process.platform === 'linux')('a deployed expression', () => {
  describe.each([
    ['a file with a secret', 'etc/site.key', /is not allowed, because it holds a secret/],
    ["the agent's data", 'data/compliance/changes/1.json', /it is OpsBro's private data/],
  ])('cannot read %s', (_, name, why) => {
    test.each(Object.entries(SPELLINGS))('through %s', async (_, spell) => {
      const host = protectedHost();
      await expectRefusal(host, spell(host.at(name), host), why);
    });
  });

  test('cannot read a copy of a stored secret, even at the end of what it can search', async () => {
    const host = protectedHost();
    const text = `${'#'.repeat(2 ** 20 - 5)}${SECRET}`;
    await expectRefusal(host, host.write('site.key.bak', text, 0o644), /holds a secret/);
    await expectRefusal(host, host.write('pgpass', 'db:postgres'), /holds a secret/);
  });

  test("cannot read a file that is being written, or the agent's environment", async () => {
    const host = protectedHost();
    const staged = host.write('etc/.opsbro-0abcdefgh-01234567/new', 'correct hor');
    const threads = fs.readdirSync('/proc/self/task').map((id) => `/proc/${id}/environ`);
    for (const path of [staged, '/proc/self/environ', '/proc/thread-self/environ', ...threads])
      await expectRefusal(host, path, /private data/);
  });

  test("reads other files, the agent's log, and the metadata of any file", async () => {
    const { at, write, facts } = protectedHost();
    execFileSync('mkfifo', [at('pipe')]);
    const others = ['etc/site.key.pub', 'data-2/a', 'data/log/agent.log', 'x/changes/1.json'];
    for (const name of others)
      expect(await facts.readText(write(name, 'postgres', 0o644), 100, signal)).toBe('postgres');
    fs.linkSync(at('data-2/a'), at('link'));
    expect(await facts.readText(at('link'), 100, signal)).toBe('postgres');
    expect(await facts.readText(at('pipe'), 100, signal)).toBe('');
    expect(await facts.readText('/proc/self/status', 5, signal)).toBe('Name:');
    expect(await facts.readText(at('etc/deleted.key'), 100, signal)).toBeUndefined();
    expect(await facts.fileStatus(at('etc/site.key'), signal)).toMatchObject({ mode: 0o600 });
  });
});

describe.runIf(process.platform === 'linux')('a log alert', () => {
  function logAlert(source: string) {
    const rig = new PackRig('system', logAlerts);
    const host = protectedHost(rig.directory);
    Object.assign(rig.watches, { fileGuard: host.guard });
    rig.watch = { log: { source: host.at(source), pattern: 'a' } };
    return { ...host, rig };
  }
  const REFUSED = /^unknown: Reading \S+ is not allowed, because it/;

  test.each([
    ['a file with a secret', 'key.log', ({ write }: ProtectedHost) => write('key.log', 'a\n')],
    [
      'a hard link',
      'a.log',
      ({ at }: ProtectedHost) => fs.linkSync(at('etc/site.key'), at('a.log')),
    ],
    ['a copy', 'a.log', ({ write }: ProtectedHost) => write('a.log', `${SECRET}\n`)],
  ])('is unknown for %s', async (_, source, prepare) => {
    const alert = logAlert(source);
    prepare(alert);
    expect(await alert.rig.check('watch')).toMatch(REFUSED);
    fs.appendFileSync(alert.at(source), 'a\n');
    expect(await alert.rig.check('watch')).toMatch(REFUSED);
  });

  test('stays unknown once its glob matches such a file, and recovers without it', async () => {
    const { rig, write } = logAlert('*.log');
    write('app.log', 'start\n');
    expect(await rig.check('watch')).toMatch(/^ok/);
    const path = write('key.log', 'a\n');
    for (let run = 0; run < 3; run++) expect(await rig.check('watch')).toMatch(REFUSED);
    rig.restart();
    expect(await rig.check('watch')).toMatch(REFUSED);
    fs.rmSync(path);
    await rig.check('watch');
    expect(await rig.check('watch', 600_000)).toMatch(/^ok: \S+ 0 lines/);
  });
});

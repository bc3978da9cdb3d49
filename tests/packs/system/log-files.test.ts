import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { deflateRawSync, gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { logAlert } from './log-alert';

const GAP = /^unknown: app.log was truncated, deleted or replaced/;

describe('lines that may have been destroyed are a gap', () => {
  const changes = {
    truncated: (path) => truncateSync(path),
    'deleted and created': (path) => {
      rmSync(path);
      writeFileSync(path, '');
    },
    'archived in an unknown format': (path) => {
      writeFileSync(`${path}.1.7z`, gzipSync(readFileSync(path)).reverse());
      truncateSync(path);
    },
    'archived in a damaged file': (path) => {
      writeFileSync(`${path}.1.gz`, gzipSync(readFileSync(path)).subarray(0, 12));
      truncateSync(path);
    },
  };
  describe.each(['started\n', ''])('in a file that starts as %j', (content) => {
    test.each(Object.keys(changes))('and is %s', async (name) => {
      const { path, check, append } = await logAlert({}, content);
      append('ERROR just before\n');
      changes[name](path);
      expect(await check()).toMatch(/^unknown/);
      expect(await check(300_000)).toMatch(/^ok/);
    });
  });

  test('unless the alert allows truncation', async () => {
    for (const [allow_truncation, verdict] of [
      [false, GAP],
      [true, /^ok/],
    ] as const) {
      const { path, check } = await logAlert({ allow_truncation });
      writeFileSync(path, 'second run\n');
      expect(await check()).toMatch(verdict);
      writeFileSync(path, 'ERROR in the third run\n');
      expect(await check()).toContain(': 1 line');
    }
  });
});

describe.each([
  ['in place', (path, text) => writeFileSync(path, text)],
  [
    'as a new file',
    (path, text) => {
      writeFileSync(`${path}~`, text);
      renameSync(`${path}~`, path);
    },
  ],
])('a log that is rewritten %s at the same size', (_name, rewrite) => {
  const report = (line) => `${line}\n${'fine\n'.repeat(500)}`;
  test.each([
    ['ERROR x', false, GAP],
    ['OK    x', false, /: 1 line/],
    ['ERROR x', true, /: 1 line/],
    ['OK    x', true, /: 1 line/],
  ])('after %s, with allow_truncation: %s', async (old, allow_truncation, verdict) => {
    const { path, check } = await logAlert({ allow_truncation }, report(old));
    rewrite(path, report('ERROR x'));
    expect(await check()).toMatch(verdict);
  });
});

test.each([
  ['2026-12-31-1.log', '2026-12-31-2.log'],
  ['2026-12-31-1.log.gz', '2026-12-31-2.log.gz'],
  ['2026-12-31-9-app.log', '2026-12-31-10-app.log'],
  ['app.log.Wed', 'app.log.Thu'],
  ['app-19c0ffee.log', 'app-b7e04d5a.log'],
  ['@400000005f00000000000001.s', '@400000005f0000000a00bc02.s'],
])('reads two rotations to %s and %s', async (...names) => {
  const { rig, path, check, append } = await logAlert({}, 'started\n'.repeat(20));
  for (const name of names) {
    append(`ERROR in ${name}\n`);
    await sleep(12);
    if (name.endsWith('.gz')) rig.write(name, gzipSync(readFileSync(path)));
    else renameSync(path, `${rig.directory}/${name}`);
    rmSync(path, { force: true });
  }
  rig.write('other-2026-12-31.log', 'ERROR elsewhere\n');
  append('fine\n');
  expect(await check()).toContain(': 2 lines');
  expect(await check(300_000)).toMatch(/^ok/);
});

test('a log that is rewritten with another start, the same middle and more lines is searched', async () => {
  const middle = 'fine\n'.repeat(500);
  const { path, check } = await logAlert({}, `OK    x\n${middle}`);
  writeFileSync(path, `ERROR x\n${middle}done\n`);
  expect(await check()).toContain(': 1 line');
});

describe('stays quiet', () => {
  test.each([
    ['a backup copy', (path) => copyFileSync(path, `${path}.bak`)],
    ['a touched archive', (path) => utimesSync(`${path}.2.gz`, new Date(), new Date())],
    ['an unpacked archive', (path) => writeFileSync(`${path}.2`, 'ERROR archived\n')],
    ['a neighbour', (path) => appendFileSync(path.replace('.log', '-2.log'), 'ERROR other\n')],
  ])('about %s, also after the next rotation', async (_name, change) => {
    const others = { 'app.log.2.gz': gzipSync('ERROR archived\n'), 'app-2.log': 'ERROR other\n' };
    const { rig, path, check, append } = await logAlert({}, 'ERROR old\n', others);
    change(path);
    rig.write('unrelated', '');
    expect(await check()).toMatch(/^ok/);
    renameSync(path, `${path}.1`);
    append('fine\n');
    expect(await check()).toMatch(/^ok/);
  });

  test('about other logs when an empty log gets its first line', async () => {
    const others = { 'app-2.log': 'ERROR other\n', 'shop/app.log': '' };
    const { rig, check, append } = await logAlert({}, '', others);
    appendFileSync(`${rig.directory}/app-2.log`, 'ERROR other\n');
    for (const name of ['shop/app.log.1', 'app-error.log.1', 'app-2.log.1', 'app.log.errors'])
      rig.write(name, 'ERROR other\n');
    append('fine\n');
    expect(await check()).toMatch(/^ok/);
  });

  test.each(['', 'ERROR old\n'])('about the log %j that is touched', async (content) => {
    const { path, check } = await logAlert({}, content);
    const now = new Date();
    utimesSync(path, now, now);
    expect(await check()).toMatch(/^ok/);
  });
});

test('reads an archive that is still being written only once', async () => {
  const { path, check, append } = await logAlert();
  append('ERROR a\n');
  const archive = gzipSync(readFileSync(path));
  renameSync(path, `${path}.2027-01-01.0123456.tmp`);
  writeFileSync(`${path}.2027-01-01.0.gz`, archive.subarray(0, -4));
  append('');
  expect(await check()).toContain(': 1 line');
  writeFileSync(`${path}.2027-01-01.0.gz`, archive);
  rmSync(`${path}.2027-01-01.0123456.tmp`);
  await check();
  expect(await check(300_000)).toMatch(/^ok/);
});

test('does not search a copy again that ends before the last line read', async () => {
  const { path, check, append } = await logAlert();
  const copy = gzipSync(readFileSync(path));
  append('written between the copy and the truncation\n');
  await check();
  writeFileSync(`${path}.1.gz`, copy);
  truncateSync(path);
  expect(await check()).toMatch(GAP);
});

test('accounts for a truncation between locating a new file and reading it', async () => {
  const { rig, path, check, append } = await logAlert({}, '');
  append('ERROR a\n');
  writeFileSync(`${path}.1`, 'ERROR older\n');
  const { nowMs } = rig.host;
  // The clock is read for the first line, which is that of the rotated file.
  rig.host.nowMs = () => {
    if (new Error('caller').stack.includes('onLine')) {
      rig.host.nowMs = nowMs;
      copyFileSync(path, `${path}.2`);
      writeFileSync(path, 'fine\n');
    }
    return nowMs();
  };
  expect(await check()).toContain(': 1 line');
  expect(await check()).toContain(': 2 lines');
});

test('reads the rest of a log from a zip file', async () => {
  const { path, check, append } = await logAlert();
  append('ERROR a\n');
  const header = Buffer.alloc(30);
  header.write('PK\x03\x04');
  header.writeUInt16LE(8, 8);
  header.writeUInt16LE(7, 26);
  const parts = [header, Buffer.from('app.log'), deflateRawSync(readFileSync(path))];
  writeFileSync(`${path}.1.zip`, Buffer.concat([...parts, Buffer.from('PK\x01\x02')]));
  truncateSync(path);
  expect(await check()).toContain(': 1 line');
});

test('follows a writer that never reopened its log', async () => {
  const { path, check } = await logAlert({}, '', { 'app.log.1': 'ERROR old\n' });
  appendFileSync(`${path}.1`, 'ERROR new\n');
  expect(await check()).toContain(': 1 line');
});

test.each([
  ['an agent that was stopped for days', 3 * 86_400_000, false],
  ['an alert that did not apply for a moment', 10_000, true],
])('%s loses no line', async (_name, delayMs, isSuspended) => {
  const { rig, check, append } = await logAlert();
  const { watch } = rig;
  rig.watch = { ...watch, ...(isSuspended && { if_group: 'db' }) };
  await check();
  rig.restart();
  append('ERROR meanwhile\n');
  await rig.clock.advance(delayMs);
  rig.watch = watch;
  expect(await check()).toContain(': 1 line');
});

test('does not search the logs of a disk again after it was unmounted', async () => {
  const { rig, path, check, append } = await logAlert();
  mkdirSync(`${rig.directory}/a/b/c`, { recursive: true });
  renameSync(path, `${rig.directory}/a/b/c/app.log`);
  expect(await check()).toMatch(/^unknown: app.log does not exist/);
  rig.restart();
  renameSync(`${rig.directory}/a/b/c/app.log`, path);
  expect(await check()).toMatch(/^ok/);
  append('ERROR new\n');
  expect(await check()).toContain(': 1 line');
});

test('continues at the position that 0.2.0 saved', async () => {
  const { rig, path, check, append } = await logAlert();
  rig.restart();
  const memory = JSON.parse(readFileSync(`${rig.directory}/collectors.json`, 'utf8'));
  const { ino: inode, mtimeMs: modifiedMs } = statSync(path);
  const mark = 'R3oLpL3B3m3NLnu7aDFEcA+nMyb9IrIkaQPSDN+9eEc=';
  const searches = Object.values(memory).find((each) => each?.['system.watch']);
  searches['system.watch'].file = { current: { inode, modifiedMs, offset: 10, mark } };
  rig.write('collectors.json', JSON.stringify(memory));
  append('ERROR a\n');
  renameSync(path, `${path}.1`);
  append('ERROR b\n');
  expect(await check()).toContain(': 2 lines');
});

describe('a glob', () => {
  const file = '*.log';

  test('counts the lines of all its files, and reads a new one from its start', async () => {
    const { rig, check, append } = await logAlert({ file }, 'ERROR old\n', {
      'b.log': 'ERROR old\n',
    });
    append('ERROR a\n');
    appendFileSync(`${rig.directory}/b.log`, 'ERROR b\n');
    for (const name of ['c.log', 'c.txt', '.c.log', 'folder.log/d']) rig.write(name, 'ERROR c\n');
    symlinkSync('c.log', `${rig.directory}/current.log`);
    expect(await check()).toMatch(/^critical: \*.log: 3 lines/);
    append('ERROR d\n');
    expect(await check()).toMatch(/4 lines .* 5 min, most recently in app.log$/);
    expect(await check(300_000)).toMatch(/^ok: .* 5 min$/);
  });

  test('is quiet when an old file is deleted, but not an active one', async () => {
    const { rig, path, check } = await logAlert({ file }, '', { 'b.log': 'a\n', 'c.log': 'a\n' });
    const [old, now] = [0, rig.clock.wallMs()].map((ms) => new Date(ms));
    utimesSync(`${rig.directory}/b.log`, old, old);
    utimesSync(`${rig.directory}/c.log`, now, now);
    await check();
    rmSync(`${rig.directory}/b.log`);
    expect(await check()).toMatch(/^ok/);
    rmSync(`${rig.directory}/c.log`);
    expect(await check()).toMatch(/^unknown: c.log was truncated, deleted or replaced/);
    rmSync(path);
    expect(await check()).toMatch(/^unknown: No file matches \*.log/);
  });

  test('reads its other files while one is unreadable', async () => {
    const { rig, check, append } = await logAlert({ file });
    mkdirSync(`${rig.directory}/private`);
    symlinkSync(rig.write('private/key', 'ERROR\n'), `${rig.directory}/link.log`);
    expect(await check()).toMatch(/^unknown: .*link.log.* symbolic link/);
    append('ERROR\n');
    expect(await check()).toContain(': 1 line');
  });

  test('must lie within the allowlist', async () => {
    const { rig, check } = await logAlert();
    for (const glob of ['*', 'app.*']) {
      rig.watch = { log: { source: `${rig.directory}/${glob}`, pattern: 'ERROR' } };
      expect(await check()).toContain(`opsbro agent allow logs --log-file '${glob}'`);
    }
  });
});

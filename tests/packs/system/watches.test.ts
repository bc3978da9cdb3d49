import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { readCheck } from '@/common/monitoring/read-check';
import logAlerts from '@/packs/system/collectors/log_alerts';
import mustRun from '@/packs/system/collectors/must_run';
import { hostWith } from '../../support/recorded-host';
import { PackRig } from '../pack-rig';
import { logAlert } from './log-alert';

describe('a log alert', () => {
  test('counts new lines within its window, also across a restart, and never quotes them', async () => {
    const { rig, check, append } = await logAlert({
      count: 2,
      exclude: ['benign$'],
      ignore_case: true,
    });
    append('error secret\nERROR benign\r\nfine\nERR');
    expect(await check()).toBe('ok: app.log: 1 line matched "ERROR" in the last 5 min');
    append('OR split\n');
    expect(await check()).toMatch(/^critical: app.log: 2 lines/);
    expect(rig.watches.matchedLines('system.watch').lines).toEqual(['error secret', 'ERROR split']);
    expect(JSON.stringify(rig.runner.tree('log_alerts'))).not.toContain('secret');
    rig.restart();
    expect(readFileSync(`${rig.directory}/collectors.json`, 'utf8')).not.toContain('secret');
    expect(await check()).toMatch(/^critical: app.log: 2 lines/);
    expect(await check(300_000)).toMatch(/^ok: app.log: 0 lines/);
  });

  const copyTruncate = (path: string) => {
    copyFileSync(path, `${path}.1`);
    truncateSync(path);
  };
  const rotations = {
    rename: (path) => renameSync(path, `${path}.1`),
    'a dated name': (path) => renameSync(path, `${path}-20260101`),
    copytruncate: copyTruncate,
    'copytruncate with a hole': (path) => {
      copyTruncate(path);
      truncateSync(path, 100_000);
    },
    'two rotations': (path) => {
      renameSync(path, `${path}.2`);
      writeFileSync(`${path}.1`, 'fine\n');
    },
    'an editor': (path) => {
      copyFileSync(path, `${path}~`);
      renameSync(`${path}~`, path);
    },
  };
  describe.each(['ERROR old\n', ''])('on a file that starts as %j', (content) => {
    test.each(Object.keys(rotations))(
      'counts each line once after %s while the agent is down',
      async (name) => {
        const { rig, path, check, append } = await logAlert({}, content);
        for (const round of [1, 2]) {
          rig.restart();
          await sleep(12);
          append(`ERROR before ${round}\n`);
          rotations[name](path);
          append(`ERROR after ${round}, and longer than all lines before it\n`);
          expect(await check()).toContain(`: ${2 * round} lines`);
          expect(await check()).toContain(`: ${2 * round} lines`);
        }
      },
    );
  });

  test('does not attribute earlier matches to an edited pattern', async () => {
    const { rig, path, check, append } = await logAlert();
    append('ERROR\nERROR\n');
    await check();
    append('[fatal]\n');
    rig.watch = { log: { source: path, pattern: '^\\[fatal\\]' } };
    expect(await check()).toContain(': 1 line');
  });

  test('follows a writer that keeps the rotated file open', async () => {
    const { path, check, append } = await logAlert();
    renameSync(path, `${path}.1`);
    expect(await check()).toMatch(/^ok/);
    append('');
    await check();
    appendFileSync(`${path}.1`, 'ERROR late\n');
    append('ERROR new\n');
    expect(await check()).toContain(': 2 lines');
  });

  test('is not OK after skipping a flood', async () => {
    const { path, check, append, value } = await logAlert({ count: 2 });
    append(`ERROR ${'x'.repeat(200_000)}\n`);
    expect(await check()).toContain(': 1 line');
    truncateSync(path, 100 * 2 ** 20);
    append('\n');
    expect(await check()).toMatch(/^unknown: Lines of app.log were skipped/);
    expect(value('skipped_bytes')).toBeGreaterThan(35 * 2 ** 20);
    append('ERROR\n');
    expect(await check()).toMatch(/^critical/);
  });

  test('continues a slow search in the next run', async () => {
    const { rig, check, append, value } = await logAlert({ pattern: '(a+)+$' });
    let nowMs = 0;
    rig.host.nowMs = () => {
      nowMs += 100;
      return nowMs;
    };
    append(`${'a'.repeat(60)}!a\n`.repeat(15));
    await check();
    expect([value('matches'), value('behind')]).toEqual([10, 1]);
    await check();
    expect([value('matches'), value('behind')]).toEqual([15, 0]);
  });

  test.each([
    ['does not exist', () => undefined],
    ['is a symbolic link', (path) => symlinkSync('other.txt', path)],
    ['is not a regular file', (path) => mkdirSync(path)],
  ])('is unknown while its file %s', async (cause, replace) => {
    const { path, check, append } = await logAlert();
    rmSync(path);
    replace(path);
    expect(await check()).toMatch(new RegExp(`^unknown: .*${cause}`));
    rmSync(path, { recursive: true, force: true });
    append('ERROR again\n');
    expect(await check()).toMatch(/^critical: app.log: 1 line/);
  });

  test('names the command that allows its source', async () => {
    const { rig, check } = await logAlert();
    rig.watch = { log: { source: rig.write('private.txt', ''), pattern: '{{x}}' } };
    expect(await check()).toMatch(/^unknown: .*opsbro agent allow logs --log-file private.txt$/);
    rig.watch = { log: { source: 'ssh', pattern: 500 } };
    expect(await check()).toMatch(/^unknown: .*opsbro agent allow logs --log-unit ssh$/);
  });

  test.each([
    [
      'dropped messages',
      10_000,
      { __CURSOR: 's=1;b=a;t=2', N_DROPPED: '7' },
      /^unknown: journald dropped/,
    ],
    ['deleted entries', 600_000, { __CURSOR: 's=1;b=a;t=2' }, /^unknown: The journal deleted/],
    ['restarted at boot', 600_000, { __CURSOR: 's=2;b=b;t=2' }, /^ok/],
  ])('on a journal that has %s', async (_name, delayMs, later, verdict) => {
    const rig = new PackRig('system', logAlerts);
    let entry: object = { __CURSOR: 's=1;b=a;t=1' };
    rig.setFiles(hostWith({ '/usr/bin/journalctl': '' }));
    rig.host.streamOutput = async function* () {
      const time = { __REALTIME_TIMESTAMP: String(rig.clock.wallMs() * 1_000) };
      yield await Promise.resolve(Buffer.from(`${JSON.stringify({ ...entry, ...time })}\n`));
    };
    rig.watch = { log: { source: 'shop', pattern: 'ERROR' } };
    expect(await rig.check('watch')).toMatch(/^ok/);
    rig.restart();
    await rig.clock.advance(delayMs);
    entry = later;
    expect(await rig.check('watch')).toMatch(verdict);
  });

  test('resumes the journal at its cursor, and decodes binary messages', async () => {
    const rig = new PackRig('system', logAlerts);
    const messages: unknown[] = ['ERROR old'];
    rig.setFiles(hostWith({ '/usr/bin/journalctl': '' }));
    rig.host.streamOutput = async function* (words) {
      const from = Number(/--cursor=(\d+)/.exec(words.join(' '))?.[1] ?? -1);
      const entries = messages.map(
        (message, at) => `{"__CURSOR":"${at}","MESSAGE":${JSON.stringify(message)}}\n`,
      );
      yield await Promise.resolve(Buffer.from(entries.slice(from).join('')));
    };
    rig.watch = { severity: 'warning', log: { source: 'shop', pattern: 'ERROR' } };
    expect(await rig.check('watch')).toMatch(/^ok/);
    rig.restart();
    messages.push(null, 'ERROR', [...Buffer.from('\u001b[31mERROR')]);
    await rig.check('watch');
    expect(await rig.check('watch')).toMatch(/^warning: shop: 2 lines/);
  });
});

describe('"must be running"', { tags: ['linux'] }, () => {
  const withProcess = (state: string) =>
    hostWith({
      '/proc/7/comm': 'order-queue-wor\n',
      '/proc/7/stat': `7 (order-queue-wor) ${state} 1 7\n`,
      '/proc/7/cmdline': ['/bin/sh', '/opt/order-queue-worker', '--queue', 'mail'].join('\0'),
    });

  test.each([
    ['S', { processes: ['order-queue-worker'] }, 'ok: process order-queue-worker is running'],
    [
      'S',
      { processes: ['order-queue-world'] },
      'critical: process order-queue-world is not running',
    ],
    [
      'S',
      { commands: ['--queue mail', '--queue pdf'] },
      'critical: command --queue pdf is not running',
    ],
    ['Z', { commands: ['mail'] }, 'critical: command mail is not running'],
    ['T', { commands: ['mail'] }, 'critical: command mail is not running'],
    [
      'S',
      { containers: ['web'] },
      'critical: container web is not running: the engine is not running',
    ],
  ])('with a process in state %s, %j is %s', async (state, running, verdict) => {
    const rig = new PackRig('system', mustRun);
    rig.setFiles(withProcess(state));
    rig.watch = { running };
    expect(await rig.check('watch')).toBe(verdict);
  });

  test('names why a unit or container is down, and is unknown if systemd fails', async () => {
    const rig = new PackRig('system', mustRun);
    const container = (name, state) =>
      `{"Id":"${'a'.repeat(64)}","Names":["/${name}"],"Image":"i","State":"${state}","Status":""}`;
    const socket = `${rig.directory}/engine`;
    const engine = createServer((_, response) =>
      response.end(`[${container('web', 'running')},${container('db', 'exited')}]`),
    ).listen(socket);
    onTestFinished(() => void engine.close());
    rig.parameters = { 'docker.socket': socket };
    const stdout = 'ActiveState=active\n\nExecMainStatus=3\nActiveState=failed\n';
    rig.host.run = async () => ({ is: 'ended', code: 0, stdout });
    rig.watch = { running: { units: ['cron', 'shop'], containers: ['web', 'db'] } };
    expect(await rig.check('watch')).toBe(
      'critical: container db is not running: exited; shop.service is not running: failed, status 3',
    );
    rig.host.run = async () => ({ is: 'failed', reason: 'timed out' });
    rig.watch = { running: { units: ['cron'] } };
    expect(await rig.check('watch')).toBe(
      'unknown: cannot check cron.service: systemctl failed: timed out',
    );
  });

  test.each([
    [{ nodes: ['web-1'], if_group: 'web' }, /^ok/],
    [{ nodes: ['web-2'] }, /^not for/],
    [{ if_group: 'db' }, /^not for/],
  ])('selects nodes by %j', async (scope, verdict) => {
    const rig = new PackRig('system', mustRun);
    rig.setFiles(withProcess('S'));
    rig.watch = { ...scope, running: { commands: ['mail'] } };
    expect(await rig.check('watch')).toMatch(verdict);
  });
});

test.each([
  [{ log: { source: 'a', pattern: '(' } }, 'log.pattern: invalid pattern'],
  [{ log: { source: 'a', pattern: '.{900}' } }, 'too complex'],
  [{ log: { source: '/var/log/*/a.log', pattern: 'a' } }, 'only in the file name'],
  [{ log: { source: '/var/log/**.log', pattern: 'a' } }, 'only in the file name'],
  [{ log: { source: '/var/log/../a', pattern: 'a' } }, 'absolute path'],
  [{ log: { source: 'a', pattern: 'a', window: '1s' } }, 'from 30s to 1d'],
  [{ log: { source: 'a', pattern: 'a', excludes: [] } }, 'a watch has no excludes'],
  [{ running: {} }, 'at least one'],
  [{ running: { units: ['getty@.service'] } }, 'expected a unit name'],
  [{ running: { units: 'cron' } }, 'expected a list'],
  [{ running: { units: ['a'] }, log: { source: 'a', pattern: 'a' } }, 'either log or running'],
])('the watch %j is rejected', (document, message) => {
  const read = readCheck({ document: { summary: 'A', ...document }, pack: 'a', name: 'b' });
  expect(read.problem.message).toContain(message);
});

import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { CrashLog, FATAL_REPORT_FILE } from '@/agent/runtime/crash-log';
import { FakeClock } from '../../support/fake-clock';
import { QuietLog } from '../../support/quiet-log';

const HOUR_MS = 3_600_000;
let dataDirectory: string;
let clock: FakeClock;
let log: QuietLog;

beforeEach(() => {
  dataDirectory = mkdtempSync(join(tmpdir(), 'opsbro-crash-log-'));
  clock = new FakeClock();
  log = new QuietLog();
});
afterEach(() => rmSync(dataDirectory, { recursive: true }));

async function start({ journal = '', ...deps } = {}): Promise<CrashLog> {
  const host = { run: async () => ({ is: 'exited', code: 0, stdout: journal, stderr: '' }) };
  const boot = { bootId: 'first', bootedMs: 0, invocationId: 'a1' };
  const crashLog = new CrashLog({ clock, log, host, dataDirectory, ...boot, ...deps });
  await crashLog.begin();
  return crashLog;
}

/** Entries as `journalctl --output=export` prints them. */
const exited = (seconds, code, status, command = 'ExecStart') =>
  `__MONOTONIC_TIMESTAMP=${seconds}000000\nMESSAGE_ID=98e322203f7a4ed290d09fe03c09fe15\nCOMMAND=${command}\nEXIT_CODE=${code}\nEXIT_STATUS=${status}\n\n`;
const oomKill = (seconds) =>
  `__MONOTONIC_TIMESTAMP=${seconds}000000\nMESSAGE_ID=fe6faa94e7774663a0da52717891d8ef\n\n`;

test('a first start and a start after a stop report no crash', async () => {
  for (let round = 0; round < 2; round++) {
    const crashLog = await start();
    expect([crashLog.startNote, crashLog.recent()]).toEqual(['', []]);
    crashLog.end();
  }
});

test.each([
  ['', 'the cause is unknown'],
  [exited(100, 'dumped', 11), 'it was killed by SIGSEGV'],
  [exited(100, 'killed', 9), 'it was killed by SIGKILL'],
  [oomKill(100) + exited(100, 'killed', 9), 'the kernel killed it for lack of memory'],
  // The kernel had killed a plugin.
  [oomKill(40) + exited(100, 'killed', 9), 'it was killed by SIGKILL'],
  [exited(40, 'exited', 2, 'ExecReload') + exited(100, 'exited', 13), 'it exited with code 13'],
])('the journal %j gives: %s', async (journal, cause) => {
  await start();
  expect((await start({ journal })).startNote).toBe(` after a crash: ${cause}`);
});

test('a fatal report is used once and deleted, also if it is incomplete', async () => {
  const path = join(dataDirectory, FATAL_REPORT_FILE);
  await start();
  writeFileSync(path, '{"header": {"trigger": "OOMError"}}');
  await start();
  await start();
  writeFileSync(path, '{"header": {"trig');
  expect((await start()).recent().map(({ cause }) => cause)).toEqual([
    'the cause is unknown',
    'the cause is unknown',
    'it ran out of heap memory',
  ]);
  expect(existsSync(path)).toBe(false);
});

test("an exception's message stays in the local log", async () => {
  (await start()).noteException(Object.assign(new TypeError('hunter2'), { code: 'ERR_X' }));
  const next = await start();
  expect(next.startNote).toBe(' after a crash: it had an internal error (TypeError ERR_X)');
  expect(log.lines.at(-1)?.fields.stack).toContain('hunter2');
});

test('an exception during a requested stop is no crash', async () => {
  const crashLog = await start();
  crashLog.end();
  crashLog.noteException(new Error('late'));
  expect((await start()).startNote).toBe('');
});

test.each([
  ['a new boot ID', {}, { bootId: 'second' }],
  ['a later boot time', { bootId: '' }, { bootId: '', bootedMs: Date.UTC(2026, 0, 2) }],
])('a power failure, shown by %s, is noticed and not counted', async (_, before, after) => {
  await start(before);
  const crashLog = await start(after);
  expect(crashLog.wasInterrupted).toBe(true);
  expect(crashLog.startNote).not.toContain('crash');
  expect(crashLog.recent()).toEqual([]);
});

test.each([48, -48])(
  'a clock step of %i hours does not change the age of a crash',
  async (hours) => {
    const bootedMs = clock.wallMs();
    await start({ bootedMs });
    (await start({ bootedMs })).end();
    clock.jumpWall(hours * HOUR_MS);
    await clock.advance(1_000);
    const [crash] = (await start({ bootedMs: bootedMs + hours * HOUR_MS })).recent();
    expect(clock.wallMs() - crash.atMs).toBe(1_000);
  },
);

test('a recorded crash counts although the host has rebooted since', async () => {
  (await start()).noteException('not an error');
  expect((await start({ bootId: 'second' })).recent()).toHaveLength(1);
});

test('crashes are kept across clean restarts, for a day after the latest', async () => {
  await start();
  await start();
  await clock.advance(23 * HOUR_MS);
  (await start()).end();
  await clock.advance(2 * HOUR_MS);
  const crashLog = await start();
  expect(crashLog.recent()).toHaveLength(2);
  expect((await start()).recent()).toHaveLength(2);
  await clock.advance(24 * HOUR_MS);
  expect(crashLog.recent()).toEqual([]);
});

test('unusable files neither stop the agent nor count as a crash', async () => {
  writeFileSync(join(dataDirectory, 'crashes.json'), '[{');
  mkdirSync(join(dataDirectory, 'running.json'));
  const crashLog = await start();
  expect([crashLog.startNote, crashLog.recent()]).toEqual(['', []]);
  crashLog.end();
});

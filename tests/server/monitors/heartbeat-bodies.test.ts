import { createServer } from 'node:http';
import { brotliCompressSync, deflateSync, gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { createHeartbeatHandler } from '@/server/api/http/heartbeat-handler';
import type { OutputSettings } from '@/server/monitors/heartbeat-signal';
import { smallServer } from '../../support/small-server';

/** @returns what was recorded, or else the HTTP status */
async function send(
  body: string | Buffer,
  encoding = '',
  suffix = '',
  settings: OutputSettings = {},
): Promise<string | number> {
  let outcome: string | undefined;
  const receiveHeartbeat = async (_: string, isFailure: boolean) => {
    outcome = isFailure ? 'failure' : 'success';
    return true;
  };
  const site = createServer(
    createHeartbeatHandler({
      monitors: { receiveHeartbeat, outputSettings: async () => settings },
    } as never),
  );
  await using server = await smallServer((socket) => site.emit('connection', socket));
  const { status } = await fetch(
    `http://127.0.0.1:${server.port}/api/heartbeat/${'a'.repeat(32)}${suffix}`,
    {
      method: 'POST',
      body: new Uint8Array(Buffer.from(body)),
      headers: { 'content-encoding': encoding },
    },
  );
  return outcome ?? status;
}

const DOWN = '{"status":"down"}';
const duplicati = (report: string) =>
  `message=${encodeURIComponent(`Duplicati Backup report for home\r\n\r\n${report}\r\n`)}`;

test.each([
  ['gzip', gzipSync(DOWN), 'failure'],
  ['deflate', deflateSync(DOWN), 'failure'],
  ['br', brotliCompressSync(DOWN), 'failure'],
  ['', gzipSync(DOWN), 'failure'],
  ['gzip', gzipSync(`{"status":"down","log":"${'x'.repeat(5e6)}"}`), 'failure'],
  ['gzip', gzipSync('{"status":"up"}'), 'success'],
  ['gzip', '', 'success'],
  ['UTF-8', 'done', 'success'],
  ['gzip', gzipSync(DOWN).subarray(0, 14), 415],
  ['gzip', 'done', 415],
  ['zstd', 'data', 415],
  ['gzip, gzip', gzipSync(gzipSync(DOWN)), 415],
])('a body with the encoding "%s" (%#)', async (encoding, body, outcome) => {
  expect(await send(body, encoding)).toBe(outcome);
});

test('a failure in the URL is recorded even if the body cannot be decoded', async () => {
  expect(await send('data', 'zstd', '/fail')).toBe('failure');
});

// These two tables freeze `read_output: guess`: no row may change sides.
test.each([
  `[${DOWN}]`,
  `[{"status":"up"},${DOWN}]`,
  '[{"status":"degraded"}]',
  '{"job":{"status":"failed"}}',
  '{"text":"Backup failed"}',
  '{"Data":{"ParsedResult":"Fatal"}}',
  '{"Data":{"ParsedResult":"Error"},"LogLines":["cut',
  '{"Data":{"ClassName":"System.Exception","StackTraceString":"at Main"},"Extra":{}}',
  duplicati('DeletedFiles: 0\r\nParsedResult: Error\r\nVersion: 2'),
  duplicati('Failed: no such folder\r\nDetails: System.Exception\r\n at Main'),
  'Backup failed',
  'Backup FAILED.',
  'Backup started\nBackup failed\n',
  'finished with 10 errors',
  '0 errors, 2 failed',
  'passed: 0 failed: 3',
  'ok=3 failed=1',
  'Error: 0 files copied',
  'Backup was not successful',
  'upload timed out',
  'Error: no such file: a',
  'Backup failed retries=0',
  'shard 0 failed',
  'db-0 backup failed',
  '2 failed 0 skipped 3 passed',
  'status=down took=5s',
  'rsync exited with code 23',
  'down',
  "errors: 2 data errors, use '-v' for a list",
  'Error summary:    csum=5',
  'ERROR: there are 1 uncorrectable errors',
  'Backup failed: no errors logged',
  'errors: no backup due to errors',
  'Error: no data',
  'import: no data error',
  'Pruned 12, failed 3',
  'deleted 5 failed jobs: 3',
  'Pruned 12 failed jobs, then crashed',
  'Failed to prune 12 failed jobs',
  '12 failed jobs',
  '{"status":1}',
  '{"status":500}',
  '{"status":0,"error":"disk full"}',
  '{"status":200,"message":"Backup failed"}',
])('the body %j is a failure', async (body) => {
  expect(await send(body)).toBe('failure');
});

test.each([
  'errors: No known data errors\n',
  'Error summary:    no errors found\r\n',
  'Failures: none detected',
  'tank: no known data errors',
  'scan: scrub repaired 0B in 09:01:02 with 0 errors on Sat Mar 14 08:30:28 2026',
  'Pruned 12 failed jobs',
  '[03:00] Removed 3 old error logs.',
  'All failed jobs deleted successfully.',
  '{"message":"Purged 1 failed login"}',
  '{"errors":"No known data errors"}',
  '{"status":0}',
  'status=0',
  '{"status":200,"rows":12}',
  '{"status":"200 OK"}',
  '{"statusCode":204}',
  '0 errors',
  'no errors',
  'failed: 0',
  'Errors: none',
  'Completed without any errors.',
  'no warnings or errors',
  'No errors or failures found',
  '12 passed, 0 tests failed',
  'ok=3 failed=0 errors=0',
  'copied 5, failed 0',
  'Errors: 0 Warnings: 2',
  'error count: 0',
  'Backup done: 0 errors',
  '12 passed 0 failed',
  'finished with 0 errors, exit code 0',
  'rotated /var/log/error.log and error_log for fail2ban',
  '[2027-01-03] done',
  '[{"status":"up"},{"status":"ok"}]',
  '{"status":"ok","message":"failed logins were purged"}',
  '{"stats":{"failed":0,"errors":[],"code":7}}',
  '{"Data":{"ParsedResult":"Warning","ErrorsActualLength":0},"Exception":null}',
  duplicati('FilesWithError: 0\r\nParsedResult: Success\r\nErrors: []'),
])('the body %j is a success', async (body) => {
  expect(await send(body)).toBe('success');
});

test.each(['no ', '0 ', 'error: 0 ', '1', 'a', '{a:', '\n', ', 0 a'])(
  'a large body of %j does not block the server',
  async (part) => {
    expect(await send(`{"text":"${part.repeat(120_000 / part.length)}`)).toMatch(
      /^(?:success|failure)$/,
    );
    expect(await send(`x${part.repeat(120_000 / part.length)}`)).toMatch(/^(?:success|failure)$/);
  },
);

test('a failure of Duplicati counts beside a success in the URL', async () => {
  for (const body of [duplicati('ParsedResult: Fatal'), '{"Data":{"ParsedResult":"Fatal"}}'])
    expect(await send(body, '', '?status=up&msg=OK')).toBe('failure');
});

const SIGNALS = { read_output: 'signals' } as const;

test.each([
  ['', 'Backup failed', 'success'],
  ['?msg=Backup+failed', '', 'success'],
  ['?status=0', '', 'success'],
  ['', '{"status":"idle","errors":3,"code":7}', 'success'],
  ['', '{"state":"running"}', 'success'],
  ['', '{"pruned":[{"status":"failed"}]}', 'success'],
  ['', `[${DOWN}]`, 'success'],
  ['/fail', 'done', 'failure'],
  ['/2', 'done', 'failure'],
  ['?status=down', 'done', 'failure'],
  ['?status=degraded', '', 'failure'],
  ['?success=false', '', 'failure'],
  ['/0', DOWN, 'failure'],
  ['', 'status=down&msg=full', 'failure'],
  ['', '{"exit_code":2}', 'failure'],
  ['', '{"Data":{"ParsedResult":"Fatal"}}', 'failure'],
  ['', duplicati('ParsedResult: Error'), 'failure'],
])('with signals only, "%s" with %j is a %s', async (suffix, body, outcome) => {
  expect(await send(body, '', suffix, SIGNALS)).toBe(outcome);
});

test('a body that cannot be decoded is refused only if its text matters', async () => {
  expect(await send('data', 'zstd', '', SIGNALS)).toBe('success');
  expect(await send('data', 'zstd', '', { ...SIGNALS, failure_pattern: 'ERROR' })).toBe(415);
});

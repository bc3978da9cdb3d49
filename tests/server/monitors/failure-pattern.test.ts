import { expect, test } from 'vitest';
import type { HeartbeatMonitor } from '@/common/monitoring/monitor';
import { parseMonitorFile } from '@/common/monitoring/monitor-file';
import {
  type HeartbeatRequest,
  type HeartbeatSignal,
  readSignal,
} from '@/server/monitors/heartbeat-signal';

function read(
  pattern: string,
  text: string,
  request: Partial<HeartbeatRequest> = {},
): HeartbeatSignal | undefined {
  const file = `type: heartbeat\nperiod: 1d\nread_output: signals\nfailure_pattern: ${pattern}\n`;
  const monitor = parseMonitorFile('monitors/targets/job.yaml', file) as HeartbeatMonitor;
  const body = { text, isTruncated: false };
  return readSignal({ suffix: '', query: '', isKumaUrl: false, body, ...request }, monitor);
}

test.each([
  ['DEGRADED|FAULTED', ' state: DEGRADED\nerrors: No known data errors\n', 'state: DEGRADED'],
  ['^FAILED$', 'start\r\nFAILED\r\nend', 'FAILED'],
  ['^ERROR', '\u001b[31mERROR\u001b[0m: full', 'ERROR: full'],
  ['(?i)échec', 'ÉCHEC', 'ÉCHEC'],
  ['disk full', 'msg=disk+full', 'disk full'],
  ['^ERROR', '{"message":"start\\nERROR"}', 'ERROR'],
  ['007', 'code 7\ncode 007', 'code 007'],
  ['|\n  FATAL', 'FATAL', 'FATAL'],
])('%j finds the line in %j, even with exit code 0', (pattern, text, message) => {
  expect(read(pattern, text, { suffix: '0' })).toEqual({ kind: 'failure', message });
});

test.each<[string, Partial<HeartbeatRequest>, string]>([
  ['error: failed', {}, 'success'],
  ['', {}, 'success'],
  ['ERROR', { suffix: 'log' }, 'log'],
  ['ERROR', { suffix: 'start' }, 'start'],
  ['done', { suffix: 'fail' }, 'failure'],
  ['', { query: 'status=up&msg=ERROR' }, 'failure'],
  ['', { query: 'status=0', isKumaUrl: true }, 'failure'],
  ['', { body: { text: 'fine so far', isTruncated: true } }, 'failure'],
])('with the pattern ERROR, %j and %j is a %s', (text, request, kind) => {
  expect(read('ERROR', text, request)?.kind).toBe(kind);
});

test.each([
  ['ERROR|', /empty text/],
  ['(?!ok)', /RE2/],
  ['(ERROR', /RE2/],
  ['a.{900}', /250 states/],
  ['a'.repeat(201), /200 characters/],
  ['|\n  ERROR\n  FATAL', /one line/],
  ['[ERROR]', /failure_pattern.*expected text/],
])('the pattern %j is refused', (pattern, error) => {
  expect(() => read(pattern, '')).toThrow(error);
});

test.each(['(a+)+$', '(a|aa)*[bc]'])('%s finishes on the largest body', (pattern) => {
  expect(read(pattern, `${'a'.repeat(131_071)}!`)?.kind).toBe('success');
});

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
  ['\\<error\\>', 'no errors\nan error occurred', 'an error occurred'],
  ['"state: DEGRADED"', 'output=tank%0A+state%3A+DEGRADED%0A', 'state: DEGRADED'],
  ['"state: DEGRADED"', 'tank%0A%20state%3A%20DEGRADED', 'state: DEGRADED'],
  ['^ERROR', '{"output":"start\\nERROR disk"}', 'ERROR disk'],
  ['^ERROR', '{"a":{"b":{"c":{"d":{"e":{"log":["ERROR disk"]}}}}}}', 'ERROR disk'],
  ['^ERROR', '["start","ERROR disk"]', 'ERROR disk'],
  ['^ERROR', '{"log":"start"}\n{"log":"\\u001b[31mERROR disk"}', 'ERROR disk'],
  ['échec', '"\\u00e9chec"', 'échec'],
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
  ['', { query: 'output=ERROR' }, 'failure'],
  ['', { query: 'status=0', isKumaUrl: true }, 'failure'],
  ['', { body: { text: 'fine so far', isTruncated: true } }, 'failure'],
])('with the pattern ERROR, %j and %j is a %s', (text, request, kind) => {
  expect(read('ERROR', text, request)?.kind).toBe(kind);
});

test.each([
  ['ERROR|', /empty text/],
  ['Undefined variable $user', /can never match/],
  ['FATAL|2^10', /can never match/],
  ['tank\\n state', /one at a time/],
  ['"\\berror"', /backspace/],
  ['/error/i', /slashes/],
  ['error #1205', /job.yaml.*starts a comment/],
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

test('the key of a JSON field is not a line of output', () => {
  expect(read('^error', '{"error" : null, "log": "no error"}')?.kind).toBe('success');
});

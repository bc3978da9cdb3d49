import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { readCheck } from '@/common/monitoring/read-check';

/** As returned by the pack loader, without the original format's root key. */
function read(text: string) {
  const whole = parse(text);
  const root = ['check', 'service'].find((word) => whole?.[word] !== undefined);
  return readCheck({ document: root === undefined ? whole : whole[root], root, name: 'cpu' });
}

function problem(text: string) {
  const found = read(text);
  return 'problem' in found ? found.problem : undefined;
}

describe('a native check', () => {
  test('has defaults for all optional fields', () => {
    expect(read('summary: CPU\ncritical_if: "{{collector.a.b}} > 90"')).toEqual({
      summary: 'CPU',
      group: null,
      condition: null,
      items: null,
      intervalMs: 10_000,
      variables: {},
      source: {
        kind: 'evaluated',
        criticalIf: '{{collector.a.b}} > 90',
        warningIf: null,
        recoverIf: null,
        unknownIfMissing: true,
        outputs: { ok: null, warning: null, critical: null, areExpressions: false },
      },
      retryMs: null,
      attempts: 1,
      forMs: 0,
      delay: null,
      traits: {},
      reasonCode: null,
    });
  });

  test.each([
    ['up 1m down 15m multiplier 1.5 max 1h', [60_000, 900_000, 1.5, 3_600_000]],
    ['up 0 down 10m multiplier 2', [0, 600_000, 2, 1_200_000]],
    ['up 30s', [30_000, 0, 1, 30_000]],
  ])('has a delay of %s', (text, [upMs, downMs, multiplier, maxMs]) => {
    const delay = { upMs, downMs, multiplier, maxMs };
    expect(read(`summary: x\nwarning_if: "1"\ndelay: ${text}`)).toMatchObject({ delay });
  });

  test('supports a program argument list and heartbeats', () => {
    expect(read('summary: x\nrun: [check_ping, -p, 5]\ntimeout: 5s')).toMatchObject({
      source: { kind: 'plugin', words: ['check_ping', '-p', '5'], timeoutMs: 5_000 },
    });
    expect(read('summary: x\npassive: true\nexpect_every: 10m')).toMatchObject({
      source: { kind: 'passive', expectEveryMs: 600_000, graceMs: 60_000 },
    });
  });

  test.each([
    [
      'a key it does not know',
      'summary: x\ncritcal_if: "1"',
      ['critcal_if'],
      'a check has no critcal_if',
    ],
    [
      'an interval that is none',
      'summary: x\nwarning_if: "1"\ninterval: soon',
      ['interval'],
      'expected a duration',
    ],
    ['two ways at once', 'summary: x\nwarning_if: "1"\nrun: [a]', [], 'more than one'],
    ['no source at all', 'summary: x', [], 'none of them'],
    [
      'attempts beside for',
      'summary: x\nwarning_if: "1"\nattempts: 2\nfor: 1m',
      ['for'],
      'not both',
    ],
    [
      'attempts beside a delay',
      'summary: x\nwarning_if: "1"\nattempts: 2\ndelay: up 1m',
      ['delay'],
      'not both',
    ],
    [
      'a delay in words of its own',
      'summary: x\nwarning_if: "1"\ndelay: soon',
      ['delay'],
      'such as up 1m down 15m',
    ],
    [
      'a delay that is longer than its maximum',
      'summary: x\nwarning_if: "1"\ndelay: up 2h max 1h',
      ['delay'],
      'with max between',
    ],
    [
      'sooner runs where the first result counts',
      'summary: x\nwarning_if: "1"\nretry_interval: 5s',
      ['retry_interval'],
      'requires attempts, for or delay',
    ],
    [
      'later runs while it is looked at closely',
      'summary: x\nwarning_if: "1"\nattempts: 2\nretry_interval: 1m',
      ['retry_interval'],
      'no longer than interval',
    ],
    [
      'a heartbeat that it sends itself',
      'summary: x\nrun: [a]\nexpect_every: 1m',
      ['expect_every'],
      'passive',
    ],
    ['a shell', 'summary: x\nrun: "a | b"', ['run'], 'run'],
    ['nothing', '', [], 'expected a mapping'],
    ['a missing key', 'critical_if: "1"', ['summary'], 'summary: this key is required'],
    ['a misspelt required key', 'sumary: A\npassive: true', ['sumary'], 'a check has no sumary'],
    ['an empty key', 'summary: A\ncritical_if:', ['critical_if'], 'it is empty'],
    ['an unquoted list', 'summary: A\ncritical_if: [a]', ['critical_if'], 'in quotes'],
    ['too few attempts', 'summary: A\npassive: true\nattempts: 0', ['attempts'], 'at least 1'],
  ])('rejects %s with its position', (_what, text, path, message) => {
    expect(problem(text)).toMatchObject({ path, message: expect.stringContaining(message) });
  });
});

describe('an original-format check', () => {
  test('is read below check:, with outputs that are expressions', () => {
    const text = `
check:
  if_group: linux
  display_name: CPU
  interval: 30s
  variables: {used: "100-{{collector.cpustats.cpu_all.%idle}}"}
  critical_if: "{{variables.used}} >= {{parameters.cpu_critical}}"
  ok_output: "'OK cpu is great: %s' % {{variables.used}}"`;
    expect(read(text)).toMatchObject({
      summary: 'CPU',
      group: 'linux',
      intervalMs: 30_000,
      source: {
        criticalIf: expect.stringContaining('cpu_critical'),
        outputs: { areExpressions: true },
      },
    });
  });

  test('splits its script into arguments, with macros from its other keys', () => {
    const text = `
check:
  if_group: "*"
  exit_status: 2
  script: "/usr/lib/nagios/plugins/check_dummy $exit_status$ '$exit_text | it is bad$'"`;
    expect(read(text)).toMatchObject({
      group: null,
      source: {
        kind: 'plugin',
        words: ['/usr/lib/nagios/plugins/check_dummy', '$exit_status$', '$exit_text | it is bad$'],
        macros: { exit_status: '2' },
      },
    });
  });

  test('is read as a service too', () => {
    expect(read('service:\n  check:\n    script: "true"')).toMatchObject({
      source: { words: ['true'] },
    });
    expect(read('service:\n  script: "true"')).toMatchObject({ source: { words: ['true'] } });
  });

  test('reports the line that needs a shell', () => {
    expect(problem('check:\n  script: "a; rm -rf /"')).toMatchObject({
      path: ['script'],
      message: expect.stringContaining('unquoted ; requires a shell'),
    });
  });
});

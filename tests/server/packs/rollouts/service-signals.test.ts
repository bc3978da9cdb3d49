import { expect, test } from 'vitest';
import type { MemberProbe } from '@/common/packs/service-health';
import { probeSignals, START_MS } from '@/server/packs/rollouts/service-signals';

const OK = { response: 'ok', output: 'HTTP 200' } as const;
const ERROR = { response: 'error', output: 'HTTP 500' } as const;
const STARTING = { response: 'error', output: 'HTTP 503' } as const;
const DENIED = { response: 'denied', output: 'HTTP 403' } as const;
const DOWN = { response: 'none', output: 'connection refused' } as const;
const UNKNOWN = { response: undefined, output: 'not reporting' } as const;

/** The results from the member itself, from a client and from another node. */
function probes(results: readonly object[], more: object = {}): MemberProbe[] {
  return ['app', 'lb', 'db'].slice(0, results.length).map((nodeId, at) => ({
    ...{ memberId: 'app', roleId: 'shop.app', service: 'shop', nodeId, nodeName: nodeId },
    ...{ request: 'http', address: '192.0.2.1', port: 80, isLocal: at === 0, isClient: at === 1 },
    ...{ isDeclared: true, isSilenced: false, ...OK, ...results[at], ...more },
  }));
}

const verdicts = (before: MemberProbe[], after?: MemberProbe[]) =>
  probeSignals(before, after).map(({ confirmMs }) => {
    if (confirmMs === undefined) return 'hold';
    return confirmMs === START_MS ? 'slow' : 'fast';
  });

test.each([
  ['responds as before', [OK, OK, OK], []],
  ['returns an error to all', [ERROR, ERROR, ERROR], ['fast', 'fast', 'fast']],
  ['returns an error only to GET', [ERROR, OK, OK], ['fast']],
  ['is still starting', [DOWN, DOWN, DOWN], ['slow', 'slow', 'slow']],
  ['says that it is starting', [STARTING, STARTING, STARTING], ['slow', 'slow', 'slow']],
  ['is cut off from all other nodes', [OK, DOWN, DOWN], ['fast', 'fast']],
  ['is cut off from a client', [OK, DOWN, OK], ['fast']],
  ['is narrowed to its clients', [OK, OK, DOWN], []],
  ['denies a client', [OK, DENIED, OK], ['fast']],
  ['cannot be probed from another node', [OK, UNKNOWN, OK], []],
  ['cannot be probed from its own node', [UNKNOWN, OK, OK], ['hold']],
])('a member that %s', (_, after, expected) => {
  expect(verdicts(probes([OK, OK, OK]), probes(after))).toEqual(expected);
});

test('a wave needs a probe from after its change, unless none succeeded before', () => {
  expect([verdicts(probes([OK])), verdicts([])]).toEqual([['hold'], []]);
});

test('a denied request is worse only if it is declared and succeeded before', () => {
  expect(verdicts(probes([OK]), probes([DENIED], { isDeclared: false }))).toEqual([]);
  expect(verdicts(probes([DENIED]), probes([DENIED]))).toEqual([]);
  expect(verdicts(probes([DENIED]), probes([ERROR]))).toEqual(['fast']);
});

import { expect, test } from 'vitest';
import { assessBackends, withBackendErrors } from '@/packs/webserver/caddy-backends';
import { caddyEntry } from '@/packs/webserver/caddy-log';
import { readCaddyConfig } from '@/packs/webserver/config/caddy';
import { hostWith } from '../../support/recorded-host';

const REFUSED = 'dial tcp 127.0.0.1:8000: connect: connection refused';

test.each([
  ['access.log0', { status: 502 }, { status: 502, route: '/api' }],
  ['access', { status: 0, duration: 1 }, { status: 499, route: '/api' }],
  ['access', { status: 0, duration: 0.000002 }, { status: 0, route: '/api' }],
  [
    'access',
    { status: 0, duration: 9, request: { headers: { Upgrade: ['websocket'] } } },
    { status: 0 },
  ],
  ['error', { status: 502 }, { backendError: REFUSED }],
  ['error.log0', { status: 502 }, {}],
])('an entry of %s with %o is read in both formats', (name, values, expected) => {
  const [logger, fields] = [`http.log.${name}`, { request: { uri: '/api/1?key=a' }, ...values }];
  expect(caddyEntry(JSON.stringify({ logger, msg: REFUSED, ...fields }))).toEqual(expected);
  expect(
    caddyEntry(`2026/01/01 09:00:00\tERROR\t${logger}\t${REFUSED}\t${JSON.stringify(fields)}`),
  ).toEqual(expected);
});

test('only complete access logs are read', async () => {
  const logs = {
    default: { exclude: ['http.log.access.log0'] },
    log0: { include: ['http.log.access.log0'], writer: { filename: '/log/access' } },
    log1: { level: 'ERROR', writer: { filename: '/log/errors' } },
    tls: { include: ['tls'], writer: { filename: '/log/tls' } },
  };
  const host = hostWith({ '/autosave.json': JSON.stringify({ logging: { logs } }) });
  expect((await readCaddyConfig(host, '/autosave.json')).logs).toMatchObject([
    { path: '/log/access' },
  ]);
});

const REMOTE = 'dial tcp 192.0.2.1:8000: i/o timeout';
const UNIX = 'dial unix /run/app: connect: connection refused';
const UPSTREAMS = ['app:8000', 'other:9000'];
const SILENT = `xxxxxxx${'.'.repeat(30)}`;
const tcp = (socket: string) => ({ '/proc/net/tcp': `header\n0: ${socket} 0:0 0:0 0 0 0 1\n` });
const OLD = tcp('020200C0:9000 010200C0:1F40 01');

/** The files and upstreams apply to the runs without errors. */
async function statesAfter(runs: string, errors: string[], files = OLD, upstreams = UPSTREAMS) {
  let backends = {};
  for (const [at, run] of [...runs].entries()) {
    const host = { ...hostWith(run === 'x' ? OLD : files), wallMs: () => at * 10_000 };
    backends = withBackendErrors(backends, run === 'x' ? errors : [], host.wallMs());
    backends = await assessBackends(host, backends, run === 'x' ? UPSTREAMS : upstreams);
  }
  return Object.values(backends).map(({ state }) => state);
}

test.each([
  ['xxxxxxx', 'failing'],
  ['xxxxxxx......', 'failing'],
  [`${SILENT}x`, 'failing'],
  ['xxx....xxx....xxx', 'new'],
])('backend errors in the runs %s', async (runs, state) => {
  expect(await statesAfter(runs, [REFUSED])).toEqual([state]);
});

test.each([REFUSED, REMOTE, UNIX, 'dial tcp: lookup app: no such host', 'no upstreams available'])(
  'silence after "%s" is no recovery',
  async (error) => expect(await statesAfter(SILENT, [error])).toEqual(['silent']),
);

test.each([
  ['a new connection', tcp('020200C0:9001 010200C0:1F40 01'), [REMOTE]],
  ['a closed connection', tcp('020200C0:9001 010200C0:1F40 06'), [REMOTE]],
  ['an attempt', tcp('020200C0:9001 010200C0:1F40 02'), []],
  ['a connection to another host', tcp('020200C0:9001 030200C0:1F40 01'), []],
  ['a local port', tcp('00000000:1F40 00000000:0000 0A'), [REFUSED]],
  ['a local socket', { '/run/app': '', '/proc/net/unix': 'header\n0: 1 /run/app\n' }, [UNIX]],
])('%s is evidence only for its own backend', async (_, files, recovered) => {
  const errors = [REFUSED, REMOTE, UNIX];
  expect(await statesAfter(SILENT, errors, files)).toEqual(
    errors.map((error) => (recovered.includes(error) ? 'recovered' : 'silent')),
  );
});

test.each([
  [['new:8000', 'other:9000'], 'recovered'],
  [['app:8000'], 'silent'],
])('after a reload with %j, the backend is %s', async (upstreams, state) => {
  expect(await statesAfter(SILENT, [REMOTE], OLD, upstreams)).toEqual([state]);
});

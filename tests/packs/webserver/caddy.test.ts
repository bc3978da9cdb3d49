import { expect, test } from 'vitest';
import {
  caddyEntry,
  persistentError,
  refusedPort,
  withBackendError,
} from '@/packs/webserver/caddy-log';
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

test.each([
  ['xxxxxxx', REFUSED],
  ['xxxxxxx......', REFUSED],
  ['xxxxxxx.............', ''],
  ['xxx....xxx....xxx', ''],
])('backend errors in the runs %s', (runs, expected) => {
  const errors = [...runs].reduce(
    (before, run, at) => withBackendError(before, run === 'x' ? REFUSED : undefined, at * 10_000),
    undefined,
  );
  expect(persistentError(errors)).toBe(expected);
});

test.each([
  [{ text: REFUSED }, 8000],
  [{ text: REFUSED.replace('127.0.0.1', '[::1]') }, 8000],
  [{ text: REFUSED.replace('127.0.0.1', '') }, 8000],
  [{ text: REFUSED.replace('127.0.0.1', '192.0.2.1') }, undefined],
  [{ text: REFUSED, isReloaded: true }, undefined],
  [{ text: REFUSED, runs: 2 }, undefined],
])('the port that must listen again after %j', (errors, port) => {
  expect(refusedPort({ runs: 7, lastMs: 0, ...errors })).toBe(port);
});

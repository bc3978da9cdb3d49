import { resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { serverConfig } from '@/server/env';
import { DEFAULT_RETENTION } from '@/server/metrics/storage/retention';
import { parseAddressRange } from '@/server/platform/address-range';

const DAY_MS = 86_400_000;
const NOTHING = {} as NodeJS.ProcessEnv;

describe('an unset environment', () => {
  test('defaults to a loopback-only server with a local data directory', () => {
    expect(serverConfig(NOTHING)).toEqual({
      host: '127.0.0.1',
      port: 7788,
      dataDirectory: resolve('var'),
      names: [],
      origin: undefined,
      logLevel: 'info',
      databaseUrl: undefined,
      backup: { directory: undefined, intervalMs: 6 * 3_600_000, keep: 8 },
      tls: undefined,
      trustedProxies: [],
      warnings: [],
      alertPrograms: [],
      retention: DEFAULT_RETENTION,
      lines: undefined,
      forward: { graphite: undefined, remoteWrite: undefined },
      oidc: { issuer: '', clientId: '', clientSecretFile: '', name: '', askAgain: true },
      installation: 'package',
      development: false,
    });
  });

  test('is equivalent to empty values', () => {
    const nothing = {
      OPSBRO_HOST: '',
      OPSBRO_PORT: '',
      OPSBRO_DATA: '',
      OPSBRO_NAMES: '',
      OPSBRO_ORIGIN: '',
      OPSBRO_LOG_LEVEL: '',
      NODE_ENV: '',
    } as unknown as NodeJS.ProcessEnv;
    expect(serverConfig(nothing)).toEqual(serverConfig(NOTHING));
  });
});

test('environment variables are applied', () => {
  const config = serverConfig({
    OPSBRO_HOST: '::1',
    OPSBRO_PORT: '0',
    OPSBRO_DATA: '/srv/ops',
    OPSBRO_NAMES: ' ops.example.org, ,other.example.org',
    OPSBRO_ORIGIN: 'https://Front.example.org:8443/ignored/path',
    OPSBRO_LOG_LEVEL: 'debug',
    DATABASE_URL: 'postgresql://ops:secret@db.example.org/ops',
    OPSBRO_TRUSTED_PROXY: '127.0.0.1, 2001:db8::/32',
    OPSBRO_KEEP_SAMPLES: '30d 1.5GB',
    OPSBRO_KEEP_ROLL_UPS: '800d',
    OPSBRO_LISTEN_GRAPHITE: '[::1]:2003',
    OPSBRO_FORWARD_GRAPHITE: 'carbon.example.org:2003',
    OPSBRO_FORWARD_WRITE: 'https://mimir.example.org/api/v1/push',
    OPSBRO_FORWARD_WRITE_AUTHORIZATION_FILE: '/run/secrets/mimir',
    OPSBRO_ALERTS_PROGRAMS: '/usr/local/bin/tell-ops, /opt/siren',
    OPSBRO_OIDC_ISSUER: 'https://id.example.org',
    OPSBRO_OIDC_CLIENT_ID: 'ops',
    OPSBRO_OIDC_CLIENT_SECRET_FILE: '/run/secrets/oidc',
    OPSBRO_OIDC_NAME: 'Example ID',
    OPSBRO_OIDC_ASK_AGAIN: 'no',
    OPSBRO_INSTALLATION: 'compose',
    NODE_ENV: 'development',
  });
  expect(config).toEqual({
    warnings: [expect.stringContaining('OPSBRO_ORIGIN')],
    installation: 'compose',
    host: '::1',
    port: 0,
    dataDirectory: '/srv/ops',
    names: ['ops.example.org', 'other.example.org', 'front.example.org'],
    origin: 'https://front.example.org:8443',
    logLevel: 'debug',
    databaseUrl: 'postgresql://ops:secret@db.example.org/ops',
    backup: { directory: undefined, intervalMs: 6 * 3_600_000, keep: 8 },
    tls: undefined,
    alertPrograms: ['/usr/local/bin/tell-ops', '/opt/siren'],
    retention: {
      samples: { ageMsMax: 30 * DAY_MS, sizeBytesMax: 1.5e9 },
      rollUps: { ageMsMax: 800 * DAY_MS },
    },
    lines: { host: '::1', port: 2003 },
    forward: {
      graphite: { host: 'carbon.example.org', port: 2003 },
      remoteWrite: {
        url: new URL('https://mimir.example.org/api/v1/push'),
        authorizationFile: '/run/secrets/mimir',
      },
    },
    trustedProxies: [parseAddressRange('127.0.0.1'), parseAddressRange('2001:db8::/32')],
    oidc: {
      issuer: 'https://id.example.org',
      clientId: 'ops',
      clientSecretFile: '/run/secrets/oidc',
      name: 'Example ID',
      askAgain: false,
    },
    development: true,
  });
});

test.each([
  ['OPSBRO_PORT', 'http', 'a port from 0 to 65535, such as 7788'],
  ['OPSBRO_PORT', '65536', 'a port from 0 to 65535, such as 7788'],
  ['OPSBRO_PORT', '-1', 'a port from 0 to 65535, such as 7788'],
  ['OPSBRO_PORT', '80.5', 'a port from 0 to 65535, such as 7788'],
  ['OPSBRO_PORT', '0x50', 'a port from 0 to 65535, such as 7788'],
  ['OPSBRO_PORT', ' ', 'a port from 0 to 65535, such as 7788'],
  ['OPSBRO_PORT', '1e3', 'a port from 0 to 65535, such as 7788'],
  ['OPSBRO_NAMES', 'https://ops.example.org', 'host names separated by commas'],
  ['OPSBRO_NAMES', 'ops.example.org:443', 'host names separated by commas'],
  ['OPSBRO_ORIGIN', 'ops.example.org', 'an http or https URL'],
  ['OPSBRO_ORIGIN', 'ftp://ops.example.org', 'an http or https URL'],
  ['OPSBRO_LOG_LEVEL', 'loud', 'debug, info, warn or error'],
  ['OPSBRO_INSTALLATION', 'docker', 'checkout, package, systemd, container or compose'],
  ['OPSBRO_OIDC_ASK_AGAIN', 'false', 'yes or no'],
  ['OPSBRO_ALERTS_PROGRAMS', 'tell-ops', 'absolute paths of programs separated by commas'],
  ['OPSBRO_KEEP_SAMPLES', '20GB', 'a retention .*with an optional size limit'],
  ['OPSBRO_KEEP_SAMPLES', '2h', 'a retention of at least 3h'],
  ['OPSBRO_FORWARD_GRAPHITE', 'carbon', 'a host and port'],
  ['OPSBRO_TRUSTED_PROXY', 'proxy', 'addresses or ranges separated by commas'],
  ['OPSBRO_TRUSTED_PROXY', '10/8', 'addresses or ranges separated by commas'],
])('%s=%j is rejected with its name and the expected format', (name, value, form) => {
  const environment = { [name]: value } as unknown as NodeJS.ProcessEnv;
  expect(() => serverConfig(environment)).toThrow(
    new RegExp(
      `^${name}: expected ${form}.*, found ${JSON.stringify(value).replace('.', '\\.')}\\.$`,
    ),
  );
});

test('a misplaced password is not echoed in the error', () => {
  const environment = { OPSBRO_FORWARD_WRITE: 'https://me:s3cret@mimir.example.org/push' };
  const reading = () => serverConfig(environment as unknown as NodeJS.ProcessEnv);
  expect(reading).toThrow('found "https://…@mimir.example.org/push".');
});

import { resolve } from 'node:path';
import { z } from 'zod';
import {
  DEFAULT_INSTALLATION,
  INSTALLATIONS,
  type Installation,
} from '@/common/admin/installation';
import { HOUR_MS, parseDuration } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import type { OidcSettings } from './access/auth/oidc-settings';
import { environmentWarnings } from './env-warnings';
import type { ForwardConfig } from './metrics/forwarding/forwarding';
import type { ListenAddress } from './metrics/graphite/lines/open-line-port';
import type { Retention, RetentionLimit } from './metrics/storage/retention';
import { RETENTION_MS_MIN } from './metrics/storage/sample-intake';
import {
  parseVictoriaUrls,
  type VictoriaConfig,
  type VictoriaUrls,
} from './metrics/victoria/victoria-config';
import { type AddressRange, parseAddressRange } from './platform/address-range';
import type { BackupConfig } from './platform/backups/backup-module';

const HOST_AND_PORT = /^(\[[0-9a-f:.]+\]|[a-z0-9.-]+):\d{1,5}$/i;

const hostAndPort = z
  .string()
  .regex(HOST_AND_PORT)
  .refine((text) => Number(text.split(':').at(-1)) <= 65_535);

const SIZE_UNITS: Readonly<Record<string, number>> = { MB: 1e6, GB: 1e9, TB: 1e12 };

function keeping(usual: string, ageMsMin = 0) {
  return z
    .string()
    .default(usual)
    .transform(parseRetention)
    .pipe(z.custom<RetentionLimit>((found) => found !== undefined))
    .refine(({ ageMsMax }) => ageMsMax >= ageMsMin);
}

const schema = z.object({
  OPSBRO_HOST: z.string().min(1).default('127.0.0.1'),
  OPSBRO_PORT: z
    .string()
    .regex(/^\d{1,5}$/)
    .transform(Number)
    .pipe(z.number().max(65_535))
    .default(7788),
  OPSBRO_DATA: z.string().min(1).default('var'),
  /** Host names that browsers may use besides addresses and localhost, separated by commas. */
  OPSBRO_NAMES: z
    .string()
    .regex(/^[a-z0-9.,\s-]*$/i)
    .default(''),
  /** The public origin behind a proxy, such as `https://ops.example.org`. */
  OPSBRO_ORIGIN: z.url({ protocol: /^https?$/ }).optional(),
  OPSBRO_LOG_LEVEL: z
    .string()
    .toLowerCase()
    .pipe(z.enum(['debug', 'info', 'warn', 'error']))
    .default('info'),
  /** Selects PostgreSQL instead of the embedded database, using the conventional name. */
  DATABASE_URL: z.string().min(1).optional(),
  /** Proxies whose X-Forwarded-For is trusted, as comma-separated addresses or ranges. */
  OPSBRO_TRUSTED_PROXY: z
    .string()
    .transform((text) =>
      text
        .split(',')
        .map((one) => one.trim())
        .filter((one) => one !== ''),
    )
    .transform((texts) => texts.map(parseAddressRange))
    .pipe(z.array(z.custom<AddressRange>((range) => range !== undefined)))
    .default([]),
  /** PEM certificate and key files. Default: a self-signed certificate. */
  OPSBRO_TLS_CERT: z.string().min(1).optional(),
  OPSBRO_TLS_KEY: z.string().min(1).optional(),
  OPSBRO_BACKUP_DIRECTORY: z.string().min(1).optional(),
  /** The interval of rolling backups; 0s disables them. */
  OPSBRO_BACKUP_INTERVAL: z
    .string()
    .default('6h')
    .transform(parseDuration)
    .pipe(z.number().refine((intervalMs) => intervalMs === 0 || intervalMs >= 60_000)),
  OPSBRO_BACKUP_KEEP: z
    .string()
    .regex(/^\d{1,3}$/)
    .default('8')
    .transform(Number)
    .pipe(z.number().min(1)),
  /** Comma-separated programs that alert channels may run. The UI cannot add any. */
  OPSBRO_ALERTS_PROGRAMS: z
    .string()
    .default('')
    .transform((text) => text.split(',').map((path) => path.trim()))
    .transform((paths) => paths.filter((path) => path !== ''))
    .pipe(z.array(z.string().startsWith('/'))),
  /** Retention of raw samples and of hourly rollups, each with an optional size limit. */
  OPSBRO_KEEP_SAMPLES: keeping('7d', RETENTION_MS_MIN),
  OPSBRO_KEEP_ROLL_UPS: keeping('400d'),
  /** The Graphite plaintext listener; off by default. */
  OPSBRO_LISTEN_GRAPHITE: hostAndPort.optional(),
  /** A plain HTTP port for heartbeat URLs; off by default. */
  OPSBRO_LISTEN_HEARTBEATS: hostAndPort.optional(),
  /** Forwarding targets for node samples: Graphite plaintext and Prometheus remote write. */
  OPSBRO_FORWARD_GRAPHITE: hostAndPort.optional(),
  OPSBRO_FORWARD_WRITE: z
    .url({ protocol: /^https?$/ })
    .refine((text) => !/^\w+:\/\/[^/]*@/.test(text))
    .optional(),
  OPSBRO_FORWARD_WRITE_AUTHORIZATION_FILE: z.string().min(1).optional(),
  /** Selects VictoriaMetrics instead of the embedded sample store. */
  OPSBRO_VICTORIAMETRICS: z
    .string()
    .transform(parseVictoriaUrls)
    .pipe(z.custom<VictoriaUrls>((urls) => urls !== undefined))
    .optional(),
  OPSBRO_VICTORIAMETRICS_AUTHORIZATION_FILE: z.string().min(1).optional(),
  OPSBRO_VICTORIAMETRICS_QUEUE: z
    .string()
    .default('2GB')
    .transform(parseSize)
    .pipe(z.number().min(10_000_000)),
  OPSBRO_OIDC_ISSUER: z.string().default(''),
  OPSBRO_OIDC_CLIENT_ID: z.string().default(''),
  OPSBRO_OIDC_CLIENT_SECRET_FILE: z.string().default(''),
  OPSBRO_OIDC_NAME: z.string().max(64).default(''),
  OPSBRO_OIDC_ASK_AGAIN: z.enum(['yes', 'no']).default('yes'),
  OPSBRO_INSTALLATION: z.enum(INSTALLATIONS).optional(),
  NODE_ENV: z.string().default('production'),
});

export interface ServerConfig {
  readonly host: string;
  /** 0 lets the kernel choose. */
  readonly port: number;
  /** An absolute path. The server uses its `server/` subdirectory. */
  readonly dataDirectory: string;
  readonly names: readonly string[];
  readonly origin: string | undefined;
  readonly logLevel: 'debug' | 'info' | 'warn' | 'error';
  /** Contains a password. Pass it only to `openDatabase`, which validates it. */
  readonly databaseUrl: string | undefined;
  readonly backup: BackupConfig;
  /** The certificate for remote access; `undefined` selects a self-signed one. */
  readonly tls: { readonly certFile: string; readonly keyFile: string } | undefined;
  readonly trustedProxies: readonly AddressRange[];
  /** Absolute paths of the programs that alert channels may run. */
  readonly alertPrograms: readonly string[];
  readonly retention: Retention;
  /** The Graphite listener; off by default. */
  readonly lines: ListenAddress | undefined;
  readonly heartbeats?: ListenAddress | undefined;
  /** Sample forwarding; off by default. */
  readonly forward: ForwardConfig;
  /** Replaces the embedded sample store. */
  readonly victoria: VictoriaConfig | undefined;
  /** Single sign-on; see `openOidc`. */
  readonly oidc: OidcSettings;
  /** Selects the commands that messages and pages suggest. */
  readonly installation: Installation;
  readonly development: boolean;
  /** Settings that have no effect. */
  readonly warnings: readonly string[];
}

const FORMS: Readonly<Record<string, string>> = {
  OPSBRO_HOST: 'an address to listen on, such as 127.0.0.1',
  OPSBRO_PORT: 'a port from 0 to 65535, such as 7788',
  OPSBRO_DATA: 'a directory, such as ./var',
  OPSBRO_NAMES: 'host names separated by commas, such as ops.example.org',
  OPSBRO_ORIGIN: 'an http or https URL, such as https://ops.example.org',
  OPSBRO_LOG_LEVEL: 'debug, info, warn or error',
  OPSBRO_TRUSTED_PROXY: 'addresses or ranges separated by commas, such as 127.0.0.1,10.0.0.0/24',
  OPSBRO_ALERTS_PROGRAMS:
    'absolute paths of programs separated by commas, such as /usr/local/bin/notify-ops',
  OPSBRO_KEEP_SAMPLES:
    'a retention of at least 3h with an optional size limit, such as 7d or 7d 20GB',
  OPSBRO_KEEP_ROLL_UPS: 'a retention with an optional size limit, such as 400d or 400d 20GB',
  OPSBRO_LISTEN_GRAPHITE: 'a local address and port, such as 127.0.0.1:2003',
  OPSBRO_LISTEN_HEARTBEATS: 'a local address and port, such as 0.0.0.0:3001',
  OPSBRO_FORWARD_GRAPHITE: 'a host and port, such as carbon.example.org:2003',
  OPSBRO_FORWARD_WRITE:
    'an address without a password, such as https://mimir.example.org/api/v1/push',
  OPSBRO_VICTORIAMETRICS:
    'a base URL without credentials or a query, such as http://127.0.0.1:8428, or http://vminsert:8480/insert/0/prometheus,http://vmselect:8481/select/0/prometheus for a cluster',
  OPSBRO_VICTORIAMETRICS_QUEUE: 'a size of at least 10MB, such as 2GB',
  OPSBRO_BACKUP_INTERVAL: 'a duration of at least a minute such as 6h, or 0s for none',
  OPSBRO_BACKUP_KEEP: 'the number of backups to keep, from 1 to 999',
  OPSBRO_OIDC_NAME: 'a button label of at most 64 characters',
  OPSBRO_OIDC_ASK_AGAIN: 'yes or no',
  OPSBRO_INSTALLATION: 'checkout, package, systemd, container or compose',
};

/**
 * Reads the configuration from the environment, once at startup.
 * @throws {AppError} INVALID naming the variable and the expected format
 */
export function serverConfig(
  environment: Readonly<Record<string, string | undefined>> = process.env,
): ServerConfig {
  const given = Object.entries(environment).filter(([, value]) => value !== '');
  const parsed = schema.safeParse(Object.fromEntries(given));
  if (!parsed.success) {
    const name = String(parsed.error.issues[0]?.path[0]);
    const found = JSON.stringify(withoutCredentials(environment[name] ?? ''));
    throw new AppError('INVALID', `${name}: expected ${FORMS[name]}, found ${found}.`);
  }
  const { data } = parsed;
  const origin = data.OPSBRO_ORIGIN === undefined ? undefined : new URL(data.OPSBRO_ORIGIN);
  const names = data.OPSBRO_NAMES.toLowerCase().split(/[\s,]+/);
  return {
    host: data.OPSBRO_HOST,
    port: data.OPSBRO_PORT,
    dataDirectory: resolve(data.OPSBRO_DATA),
    tls: tlsFiles(data.OPSBRO_TLS_CERT, data.OPSBRO_TLS_KEY),
    names: [...names, origin?.hostname ?? ''].filter((name) => name !== ''),
    origin: origin?.origin,
    logLevel: data.OPSBRO_LOG_LEVEL,
    databaseUrl: data.DATABASE_URL,
    backup: {
      directory: data.OPSBRO_BACKUP_DIRECTORY && resolve(data.OPSBRO_BACKUP_DIRECTORY),
      intervalMs: data.OPSBRO_BACKUP_INTERVAL,
      keep: data.OPSBRO_BACKUP_KEEP,
    },
    trustedProxies: data.OPSBRO_TRUSTED_PROXY,
    alertPrograms: data.OPSBRO_ALERTS_PROGRAMS,
    retention: { samples: data.OPSBRO_KEEP_SAMPLES, rollUps: data.OPSBRO_KEEP_ROLL_UPS },
    lines: addressIn(data.OPSBRO_LISTEN_GRAPHITE),
    heartbeats: addressIn(data.OPSBRO_LISTEN_HEARTBEATS),
    forward: forwardOf(data),
    victoria: data.OPSBRO_VICTORIAMETRICS && {
      ...data.OPSBRO_VICTORIAMETRICS,
      authorizationFile: data.OPSBRO_VICTORIAMETRICS_AUTHORIZATION_FILE,
      queueBytesMax: data.OPSBRO_VICTORIAMETRICS_QUEUE,
    },
    oidc: {
      issuer: data.OPSBRO_OIDC_ISSUER,
      clientId: data.OPSBRO_OIDC_CLIENT_ID,
      clientSecretFile: data.OPSBRO_OIDC_CLIENT_SECRET_FILE,
      name: data.OPSBRO_OIDC_NAME,
      askAgain: data.OPSBRO_OIDC_ASK_AGAIN === 'yes',
    },
    installation: data.OPSBRO_INSTALLATION ?? undeclaredInstallation(environment.INVOCATION_ID),
    development: data.NODE_ENV === 'development',
    warnings: environmentWarnings(Object.fromEntries(given), Object.keys(schema.shape)),
  };
}

/**
 * An upgrade keeps the systemd unit, which may predate `OPSBRO_INSTALLATION`.
 * @param invocationId set by systemd for every unit
 */
function undeclaredInstallation(invocationId: string | undefined): Installation {
  return invocationId ? 'systemd' : DEFAULT_INSTALLATION;
}

function withoutCredentials(text: string): string {
  return text.replace(/^(\w+:\/\/)?.*@/s, '$1…@').replace(/\?.+/s, '?…');
}

function addressIn(text = ''): ListenAddress | undefined {
  const [, host = '', port] = /^\[?(.*?)\]?:(\d+)$/.exec(text) ?? [];
  return port === undefined ? undefined : { host, port: Number(port) };
}

function forwardOf(data: z.output<typeof schema>): ForwardConfig {
  const { OPSBRO_FORWARD_WRITE: write, OPSBRO_FORWARD_WRITE_AUTHORIZATION_FILE: file } = data;
  return {
    graphite: addressIn(data.OPSBRO_FORWARD_GRAPHITE),
    remoteWrite: write === undefined ? undefined : { url: new URL(write), authorizationFile: file },
  };
}

function tlsFiles(cert: string | undefined, key: string | undefined): ServerConfig['tls'] {
  if (cert !== undefined && key !== undefined) {
    return { certFile: resolve(cert), keyFile: resolve(key) };
  }
  if (cert === undefined && key === undefined) return undefined;
  const missing = cert === undefined ? 'OPSBRO_TLS_CERT' : 'OPSBRO_TLS_KEY';
  throw new AppError('INVALID', `${missing}: the certificate and its key must be set together.`);
}

/** @param text such as `30d` or `30d 20GB` @returns `undefined` for anything else, and for less than an hour */
function parseRetention(text: string): RetentionLimit | undefined {
  const [, age = '', size, unit = ''] =
    /^(\S+)(?:\s+(\d+(?:\.\d+)?)\s?([MGT]B))?$/.exec(text.trim()) ?? [];
  const ageMsMax = parseDuration(age) ?? 0;
  if (ageMsMax < HOUR_MS) return undefined;
  return size === undefined
    ? { ageMsMax }
    : { ageMsMax, sizeBytesMax: Number(size) * (SIZE_UNITS[unit] ?? 1) };
}

/** @param text such as `20GB` @returns bytes, or `undefined` for anything else */
function parseSize(text: string): number | undefined {
  const [, size, unit = ''] = /^(\d+(?:\.\d+)?)\s?([MGT]B)$/.exec(text.trim()) ?? [];
  return size === undefined ? undefined : Number(size) * (SIZE_UNITS[unit] ?? 1);
}

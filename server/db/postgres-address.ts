import type { ClientConfig } from 'pg';
import { AppError } from '@/common/base/errors';
import { parseUrl } from '@/common/base/parse-url';

/** A PostgreSQL connection target. */
export interface PostgresAddress {
  /** Without the password: `ops@db.example.org:5432/opsbro`. For messages and logs. */
  readonly name: string;
  /** Includes the password. Use only to connect. */
  readonly config: ClientConfig;
}

const KEEP_ALIVE_MS = 10_000;
const CONNECT_LIMIT_MS = 10_000;

/** Required session settings, which override server, role and database defaults. */
const SETTINGS = [
  'TimeZone=UTC',
  'DateStyle=ISO',
  'bytea_output=hex',
  'client_min_messages=warning',
  // PostgreSQL overestimates JSON functions, and would compile statements that run for milliseconds.
  'jit=off',
  // After waiting for a lock, a query must see the holder's writes, such as the journal sequence.
  'default_transaction_isolation=read\\ committed',
];

/**
 * Parses a libpq connection string:
 * `postgresql://user:password@host:5432/database?sslmode=verify-full`.
 * @throws {AppError} INVALID, without the string, which may contain a password
 */
export function postgresAddress(connectionString: string): PostgresAddress {
  const url = parsed(connectionString);
  const given = url.searchParams.get('options');
  url.searchParams.delete('options');
  const settings = SETTINGS.map((setting) => `-c ${setting}`);
  return {
    name: nameOf(url),
    config: {
      connectionString: url.href,
      options: [given, ...settings].filter((part) => part !== null).join(' '),
      application_name: 'opsbro',
      keepAlive: true,
      keepAliveInitialDelayMillis: KEEP_ALIVE_MS,
      connectionTimeoutMillis: CONNECT_LIMIT_MS,
    },
  };
}

/** Parses a PostgreSQL connection string, and throws unless it names a database. */
function parsed(connectionString: string): URL {
  const url = parseUrl(connectionString);
  if (url === undefined || !/^postgres(ql)?:$/.test(url.protocol) || url.pathname.length < 2) {
    throw new AppError(
      'INVALID',
      'DATABASE_URL: expected a PostgreSQL connection string, such as postgresql://user:password@host:5432/database; unset it to use the embedded database (the value is hidden because it may contain a password).',
    );
  }
  return url;
}

/** Omits the password and the parameters, which can also contain passwords. */
function nameOf({ username, hostname, port, pathname, searchParams }: URL): string {
  const host = searchParams.get('host') ?? decodeURIComponent(hostname);
  const user = searchParams.get('user') ?? decodeURIComponent(username);
  const where = `${host || 'localhost'}:${searchParams.get('port') ?? (port || '5432')}`;
  return `${user === '' ? '' : `${user}@`}${where}${decodeURIComponent(pathname)}`;
}

import type { Connection } from 'mysql2';
import { ServiceError, serviceError } from '@/agent/collectors/network/service-error';
import { messageOf } from '@/common/base/errors';
import { untilAborted } from '@/common/base/until-aborted';

export interface SessionOptions {
  /** The address, for error messages. */
  readonly where: string;
  readonly connection: {
    readonly user: string;
    readonly password: string;
    readonly socketPath?: string;
    readonly host?: string;
    readonly port?: number;
    readonly ssl?: { readonly ca?: string };
  };
  readonly signal: AbortSignal;
}

export interface Session {
  /** Name and value of each row. */
  pairs(sql: string): Promise<ReadonlyMap<string, string>>;
  rows(sql: string, values?: string[]): Promise<readonly Readonly<Record<string, unknown>>[]>;
}

/** The server denied the login or the operation. */
export class AccessDeniedError extends Error {}

/** Errors that need different parameters or grants. */
const REFUSED =
  /^(?:ER_\w*ACCESS_DENIED\w*|ER_HOST_NOT_PRIVILEGED|ER_HOST_IS_BLOCKED|ER_PLUGIN_IS_NOT_LOADED|AUTH_SWITCH_PLUGIN_ERROR|ER_NOT_SUPPORTED_AUTH_MODE|ER_MUST_CHANGE_PASSWORD\w*)$/;
/**
 * By number, because the driver misnames those of MariaDB: the account has reached a limit, needs
 * TLS, or is blocked or locked.
 */
const REFUSED_NUMBERS = new Set([1226, 3118, 3159, 3955, 4150, 4151]);
const UNAVAILABLE =
  /^ER_(?:CON_COUNT_ERROR|TOO_MANY_USER_CONNECTIONS|CANT_CREATE_THREAD|SERVER_SHUTDOWN)$/;

/**
 * Uses a dedicated connection and always closes it. The driver is loaded on first use.
 * @throws {ServiceError} {@link AccessDeniedError}
 */
export async function withSession<Value>(
  { where, connection: options, signal }: SessionOptions,
  work: (session: Session) => Promise<Value>,
): Promise<Value> {
  const { default: mysql } = await import('mysql2');
  const { ssl, ...rest } = options;
  const trust = ssl === undefined ? {} : { ssl: { ...ssl, verifyIdentity: true } };
  const connection = mysql.createConnection({ ...rest, ...trust, disableEval: true });
  connection.on('error', () => undefined);
  try {
    const value = await untilAborted(work(sessionOn(connection)), signal);
    // Without COM_QUIT the server counts and logs an aborted connection.
    await untilAborted(connection.promise().end(), signal).catch(() => undefined);
    return value;
  } catch (error) {
    throw faultOf(error, where, signal);
  } finally {
    connection.destroy();
  }
}

function sessionOn(connection: Connection): Session {
  const promised = connection.promise();
  return {
    async pairs(sql) {
      const [rows] = await promised.query({ sql, rowsAsArray: true });
      const pairs = rows as unknown as readonly (readonly unknown[])[];
      return new Map(pairs.map(([name, value]) => [String(name).toLowerCase(), String(value)]));
    },
    async rows(sql, values) {
      const [rows] = await promised.query(sql, values);
      return rows as unknown as readonly Readonly<Record<string, unknown>>[];
    },
  };
}

function faultOf(error: unknown, where: string, signal: AbortSignal): Error {
  const { code = '' } = Object(error) as { code?: string };
  const message = error instanceof Error ? error.message : String(error);
  if (signal.aborted) return serviceError(where, error, signal);
  if (isDenial(error)) return new AccessDeniedError(message, { cause: error });
  if (UNAVAILABLE.test(code))
    return new ServiceError('broken', `${where} is not accepting connections: ${message}`);
  if (isServerError(error)) return new Error(`${where}: ${message}`, { cause: error });
  return serviceError(where, error, signal);
}

function isDenial(error: unknown): boolean {
  const { code = '', errno = 0 } = Object(error) as { code?: string; errno?: number };
  return REFUSED.test(code) || REFUSED_NUMBERS.has(errno);
}

/**
 * For the login and for statements that every server can run, any error other than a denial means
 * that it serves nobody. SQLSTATE class 42 comes from a proxy that does not know the statement.
 */
export function asOutage(error: unknown): unknown {
  const { code = '', sqlState = '' } = Object(error) as { code?: string; sqlState?: string };
  const isOwn = isDenial(error) || UNAVAILABLE.test(code) || sqlState.startsWith('42');
  if (isOwn || !isServerError(error)) return error;
  return new ServiceError('broken', `it returns only an error: ${messageOf(error)}`);
}

/** Server errors have a positive errno. Network errors have a negative one or none. */
export function isServerError(error: unknown): boolean {
  return Object(error).errno > 0;
}

import { DatabaseError } from 'pg';
import { AppError, messageOf } from '@/common/base/errors';

/**
 * SQLSTATEs that invalidate a connection: class 08, server shutdown or startup, a terminated
 * session, and a write on a server demoted to standby.
 */
const LOST = /^(08...|57P0[1-5]|25P0[3-4]|25006)$/;

/** Whether the connection is lost or its server has become read-only. */
export function isConnectionLost(error: unknown): boolean {
  if (!(error instanceof DatabaseError)) return true;
  return error.severity === 'FATAL' || error.severity === 'PANIC' || LOST.test(error.code ?? '');
}

/** Maps retryable statement failures to BUSY. */
export function asStatementFailure(error: unknown, limitMs: number): unknown {
  if (isConnectionLost(error)) return connectionLost(error);
  const code = (error as DatabaseError).code ?? '';
  const sentence = (OFTEN[code] ?? OFTEN[code.slice(0, 2)])?.(messageOf(error), limitMs);
  return sentence === undefined ? error : new AppError('BUSY', sentence, { cause: error });
}

/** The outcome of the in-flight operation is unknown. */
export function connectionLost(cause: unknown): AppError {
  return new AppError('BUSY', 'the connection to the database was lost; try again', { cause });
}

type Sentence = (message: string, limitMs: number) => string;

const conflicting: Sentence = (message) =>
  `conflict with another transaction (${message}); try again`;

/** By SQLSTATE or its class. */
const OFTEN: Readonly<Record<string, Sentence>> = {
  '40001': conflicting,
  '40P01': conflicting,
  '55P03': conflicting,
  '53': (message) => `the database is out of resources: ${message}; try again later`,
  '57014': (_, limitMs) =>
    `a statement took longer than ${limitMs / 1000} s and was cancelled; try again`,
};

/** Converts a connection error to a user-facing one. */
export function openFailure(name: string, error: unknown): AppError {
  if (AppError.is(error)) return error;
  const code = (error as { code?: string }).code ?? '';
  const refused = /unsupported startup parameter/.test(messageOf(error))
    ? BEHIND_POOLER
    : REFUSED[code];
  if (refused !== undefined) {
    return new AppError('INVALID', `PostgreSQL at ${name} ${refused}`, { cause: error });
  }
  return new AppError(
    'UNREACHABLE',
    `PostgreSQL at ${name} is unavailable: ${messageOf(error) || code}; check that it is running and that DATABASE_URL is correct`,
    { cause: error },
  );
}

export const BEHIND_POOLER =
  'is behind a connection pooler such as PgBouncer. OpsBro needs session settings, advisory locks and LISTEN: set DATABASE_URL to the PostgreSQL port itself';

const UNTRUSTED =
  'has an untrusted certificate. Unlike psql, OpsBro also verifies it with sslmode=require: add sslrootcert=FILE to DATABASE_URL, or use sslmode=no-verify';

const ACCOUNT = 'check user and password in DATABASE_URL, and pg_hba.conf';

const REFUSED: Readonly<Record<string, string>> = {
  DEPTH_ZERO_SELF_SIGNED_CERT: UNTRUSTED,
  SELF_SIGNED_CERT_IN_CHAIN: UNTRUSTED,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: UNTRUSTED,
  '28P01': `rejected the user name or password: ${ACCOUNT}`,
  '28000': `denied access to this user: ${ACCOUNT}`,
  '3D000': 'has no such database: create it with CREATE DATABASE, or correct DATABASE_URL',
  '42501':
    'does not allow this user to create tables: make the user the owner of the database, or grant CREATE on the schema public',
};

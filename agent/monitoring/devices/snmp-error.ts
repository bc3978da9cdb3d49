/**
 * - `silent`: the device has never responded
 * - `timeout`: it has responded before
 * - `too-big`, `no-such-name`: its error status
 * - `final`: a smaller request cannot succeed either
 */
type SnmpFailure = 'silent' | 'timeout' | 'too-big' | 'no-such-name' | 'final' | 'other';

/** A failed request or poll. Its message contains no credentials. */
export class SnmpError extends Error {
  readonly kind: SnmpFailure;

  constructor(message: string, kind: SnmpFailure = 'other') {
    super(message);
    this.name = 'SnmpError';
    this.kind = kind;
  }
}

/** For `catch`: returns an SNMP failure, and rethrows any other error. */
export function asSnmpError(error: unknown): SnmpError {
  if (error instanceof SnmpError) return error;
  throw error;
}

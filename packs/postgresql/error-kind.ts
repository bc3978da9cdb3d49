/** See "Error and Notice Message Fields" in the PostgreSQL manual. Poolers send no source location. */
export interface ErrorFields {
  readonly message: string;
  /** The SQLSTATE, or the code of a network error. */
  readonly code?: string;
  readonly detail?: string;
  readonly file?: string;
  readonly routine?: string;
}

/** `denied` needs other parameters, a role or a grant. `outage` affects other clients too. */
type ErrorKind = 'denied' | 'outage' | 'statement' | 'connection';

/** Insufficient resources, shutdown or start-up, system errors and internal errors. */
const OUTAGE_CODE = /^(?:53|57P|58|XX)/;
/** The server also reports a file that it cannot open as `insufficient_privilege`. */
const STORAGE_SOURCE = /^(?:md|fd|buffile|slru|dsm|dsm_impl|relmapper|xlog\w*)\.c$/;

/** The codes are in appendix A of the PostgreSQL manual. */
export function errorKindOf(error: ErrorFields, isLoggedIn: boolean): ErrorKind {
  const { code = '', message, routine, file = '' } = error;
  // The driver reports a missing password itself, without an error code.
  if (/^SASL: .*password must be a/.test(message)) return 'denied';
  if (!/^[0-9A-Z]{5}$/.test(code) || !/\d/.test(code)) return 'connection';
  if (OUTAGE_CODE.test(code)) return 'outage';
  if (!isLoggedIn && routine !== undefined) return isAboutLogin(error) ? 'denied' : 'outage';
  if (code === '42501' && STORAGE_SOURCE.test(file)) return 'outage';
  return /^(?:28|3D000|42501)/.test(code) ? 'denied' : 'statement';
}

/** Whether the server rejects only the agent's role, or the database that it asked for. */
function isAboutLogin({ code = '', routine, detail }: ErrorFields): boolean {
  // A database that has lost its directory has the code of an unknown one, with a detail.
  if (code === '3D000') return detail === undefined;
  return code.startsWith('28') || (routine === 'CheckMyDatabase' && /^(?:42501|55000)$/.test(code));
}

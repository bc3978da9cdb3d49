/** The OIDC provider's ID in the library, which is part of the callback URL. */
export const OIDC_PROVIDER = 'opsbro';

/**
 * The allowlist of library paths and methods, all used by the UI. The library's other paths are not
 * exposed.
 */
export const AUTH_PATHS: ReadonlyMap<string, 'GET' | 'POST'> = new Map([
  ['/api/auth/sign-in/email', 'POST'],
  ['/api/auth/sign-out', 'POST'],
  ['/api/auth/change-password', 'POST'],
  ['/api/auth/two-factor/enable', 'POST'],
  ['/api/auth/two-factor/disable', 'POST'],
  ['/api/auth/two-factor/verify-totp', 'POST'],
  ['/api/auth/two-factor/verify-backup-code', 'POST'],
  ['/api/auth/two-factor/generate-backup-codes', 'POST'],
  ['/api/auth/sign-in/oauth2', 'POST'],
  [`/api/auth/callback/${OIDC_PROVIDER}`, 'GET'],
]);

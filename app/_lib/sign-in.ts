'use client';
import { type AuthResponse, authErrorMessage, authRequest } from './auth-request';

const WRONG = 'Incorrect email or password.';
const TOO_MANY = 'Too many attempts. Wait a minute, then try again.';

/** `code`: the password is correct, but a second factor is required to create a session. */
export type SignIn =
  | { readonly outcome: 'signed-in' }
  | { readonly outcome: 'code' }
  | { readonly outcome: 'refused'; readonly reason: string };

/** Creates a session. The server sets the cookie. */
export async function signIn(email: string, password: string): Promise<SignIn> {
  const answer = await authRequest('/sign-in/email', { email, password });
  if (answer.ok) return { outcome: answer.data.twoFactorRedirect === true ? 'code' : 'signed-in' };
  const reason = signInRefusal(answer);
  return { outcome: 'refused', reason };
}

/** Unknown accounts and wrong passwords get the same message. */
function signInRefusal(answer: Extract<AuthResponse, { ok: false }>): string {
  if (answer.status === 400 || answer.status === 401) return WRONG;
  if (answer.status === 429) return answer.message || TOO_MANY;
  return authErrorMessage(answer, {});
}

const CODE_WORDS: Readonly<Record<string, string>> = {
  INVALID_CODE: 'Incorrect code. Codes change every 30 seconds.',
  INVALID_BACKUP_CODE: 'This backup code is invalid or was already used.',
  INVALID_TWO_FACTOR_COOKIE: 'Sign-in timed out. Start again with your password.',
  ACCOUNT_TEMPORARILY_LOCKED: 'Too many wrong codes. Wait a few minutes, then start again.',
  TOO_MANY_ATTEMPTS_REQUEST_NEW_CODE: 'Too many wrong codes. Start again with your password.',
};

/**
 * Completes sign-in with an authenticator or backup code.
 * @returns an error message, or undefined on success
 */
export async function signInWithCode(
  kind: 'app' | 'backup',
  code: string,
): Promise<string | undefined> {
  const path = kind === 'app' ? '/two-factor/verify-totp' : '/two-factor/verify-backup-code';
  const answer = await authRequest(path, { code });
  if (answer.ok) return undefined;
  if (answer.status === 429) return answer.message || TOO_MANY;
  return authErrorMessage(answer, CODE_WORDS);
}

/**
 * Redirects to the SSO provider, which returns the user to `next`.
 * @returns an error message on failure
 */
export async function redirectToProvider(next: string): Promise<string | undefined> {
  const answer = await authRequest('/sign-in/oauth2', {
    providerId: 'opsbro',
    callbackURL: next,
    errorCallbackURL: '/login',
  });
  if (!answer.ok) return authErrorMessage(answer, {});
  if (typeof answer.data.url !== 'string') return 'The server did not return a sign-in URL.';
  location.assign(answer.data.url);
  return undefined;
}

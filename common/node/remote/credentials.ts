import { isLoopback } from '@/common/alerting/channels/loopback';
import { AppError } from '@/common/base/errors';
import { parseUrl } from '@/common/base/parse-url';
import { type Login, readLogin } from './login-file';
import { parsePin } from './pinned-agent';
import type { RemoteSettings } from './remote-settings';

export interface Credentials extends Login {
  /** Where the token and the pin came from, so that an error can say where to replace them. */
  readonly tokenSource?: 'variable' | 'login';
  readonly pinSource?: 'variable' | 'login';
}

export const HOW_TO_CONNECT = 'Run "opsbro login URL", or set OPSBRO_URL and OPSBRO_TOKEN.';

/**
 * The variables take precedence over the stored login, whose token and pin apply only to its own
 * address.
 * @returns undefined if neither names a server
 * @throws {AppError} INVALID if they are incomplete or malformed
 */
export function findCredentials(settings: RemoteSettings): Credentials | undefined {
  requireCompleteVariables(settings);
  const stored = readLogin(settings.loginFile);
  const address = settings.url ?? stored?.url;
  if (address === undefined) return undefined;
  const url = checkedUrl(address);
  const login = stored !== undefined && checkedUrl(stored.url) === url ? stored : undefined;
  const token = settings.token ?? login?.token;
  if (token === undefined) {
    throw new AppError('INVALID', `No token for ${url}. Set OPSBRO_TOKEN, or run "opsbro login".`);
  }
  const pin = settings.pin ?? login?.pin;
  return {
    url,
    token: checkedToken(token),
    pin: pin === undefined ? undefined : checkedPin(pin),
    tokenSource: settings.token === undefined ? 'login' : 'variable',
    pinSource: settings.pin === undefined ? 'login' : 'variable',
  };
}

function requireCompleteVariables(settings: RemoteSettings): void {
  if (settings.token !== undefined && settings.url === undefined)
    throw new AppError('INVALID', 'Set OPSBRO_URL to the server address when using a token.');
  if (settings.isTokenEmpty)
    throw new AppError(
      'INVALID',
      'OPSBRO_TOKEN is empty. Set it, or unset it to use a stored login.',
    );
}

/**
 * @returns the address without a final slash
 * @throws {AppError} INVALID if it is no URL, or would expose the token
 */
export function checkedUrl(text: string): string {
  const url = parseUrl(text.trim());
  // The text is not repeated, because it may be a misplaced token or contain a password.
  if (!url || !/^https?:$/.test(url.protocol) || url.username || url.password) {
    throw new AppError(
      'INVALID',
      'Invalid server address. For OPSBRO_URL and "opsbro login", use the form https://ops.example.org:7788.',
    );
  }
  if (url.protocol === 'http:' && !isLoopback(url.hostname)) {
    throw new AppError(
      'INVALID',
      `Invalid server address ${url.origin}: expected https://, because tokens must not be sent unencrypted.`,
    );
  }
  return `${url.origin}${url.pathname.replace(/\/+$/, '')}`;
}

/** @throws {AppError} INVALID, without the text */
export function checkedToken(text: string): string {
  const token = text.trim();
  if (/^[!-~]+$/.test(token)) return token;
  throw new AppError('INVALID', 'Invalid API token. Expected one word that starts with opsk_.');
}

/** @throws {AppError} INVALID */
export function checkedPin(text: string): string {
  const pin = parsePin(text.trim());
  if (pin !== undefined) return pin;
  throw new AppError(
    'INVALID',
    `Invalid certificate pin: expected 44 characters. ${WHERE_THE_PIN_IS}`,
  );
}

export const WHERE_THE_PIN_IS =
  'The pin is under Settings → Enrolment, and in "opsbro server keys show" on the server host.';

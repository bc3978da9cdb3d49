import { readFileSync } from 'node:fs';
import { AppError, messageOf } from '@/common/base/errors';
import { parseUrl } from '@/common/base/parse-url';
import type { OidcConfig } from './oidc';

/** OIDC settings from the environment. Unset values are empty. */
export interface OidcSettings {
  readonly issuer: string;
  readonly clientId: string;
  /** A file that contains only the client secret. */
  readonly clientSecretFile: string;
  readonly name: string;
  readonly askAgain: boolean;
}

const PREFIX = 'OPSBRO_OIDC';

/**
 * @returns undefined if OIDC is not configured
 * @throws {AppError} INVALID naming the missing or unreadable setting
 */
export function openOidc(settings: OidcSettings): OidcConfig | undefined {
  const { issuer, clientId, clientSecretFile, name, askAgain } = settings;
  if (issuer === '' && clientId === '' && clientSecretFile === '') return undefined;
  checkIssuer(issuer);
  if (clientId === '') throw missing('CLIENT_ID', 'the OIDC client ID');
  if (clientSecretFile === '')
    throw missing('CLIENT_SECRET_FILE', 'a file that contains the client secret');
  return {
    issuer,
    clientId,
    clientSecret: readSecret(clientSecretFile),
    name: name === '' ? new URL(issuer).hostname : name,
    askAgain,
  };
}

/** An attacker who can alter the issuer's responses can sign in as any user. */
function checkIssuer(issuer: string): void {
  const url = parseUrl(issuer);
  const isLocal =
    url !== undefined && /^(localhost|127\.\d+\.\d+\.\d+|\[::1\])$/.test(url.hostname);
  if (url?.protocol === 'https:' || (url?.protocol === 'http:' && isLocal)) return;
  throw new AppError(
    'INVALID',
    `${PREFIX}_ISSUER: expected an https address such as https://id.example.org, found ${JSON.stringify(issuer)}.`,
  );
}

function readSecret(file: string): string {
  let secret: string;
  try {
    secret = readFileSync(file, 'utf8').trim();
  } catch (error) {
    throw new AppError('INVALID', `${PREFIX}_CLIENT_SECRET_FILE: ${messageOf(error)}.`);
  }
  if (secret !== '') return secret;
  throw new AppError('INVALID', `${PREFIX}_CLIENT_SECRET_FILE: ${file} is empty.`);
}

function missing(what: string, form: string): AppError {
  return new AppError('INVALID', `${PREFIX}_${what} is not set: expected ${form}.`);
}

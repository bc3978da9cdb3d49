import { readFileSync } from 'node:fs';
import { isLoopback } from '@/agent/cluster/transport/socket-address';
import type { ResolvedHttpSettings } from '@/agent/config/http-settings';
import { AppError, messageOf } from '@/common/base/errors';

/** Attempts are not rate-limited, so the token must be unguessable. */
const TOKEN = /^[!-~]{20,512}$/;

type PortSettings = Pick<
  ResolvedHttpSettings,
  'address' | 'tokenFile' | 'certificateFile' | 'keyFile'
>;

export interface PortSecrets {
  readonly token: string | undefined;
  readonly tls: { readonly cert: string; readonly key: string } | undefined;
}

/**
 * @throws {AppError} INVALID for an unusable file, or insufficient protection on a non-loopback
 *   address
 */
export function readPortSecrets(choice: PortSettings, section = 'http'): PortSecrets {
  const token = read(choice, section, 'tokenFile')?.trim();
  const cert = read(choice, section, 'certificateFile');
  const key = read(choice, section, 'keyFile');
  if (token !== undefined && !TOKEN.test(token)) {
    throw invalid(
      `Expected a token of 20 to 512 characters without spaces in ${choice.tokenFile}; generate one with "openssl rand -hex 24"`,
    );
  }
  if ((cert === undefined) !== (key === undefined)) {
    throw invalid(`Expected both ${section}.certificateFile and ${section}.keyFile, or neither`);
  }
  const tls = cert === undefined || key === undefined ? undefined : { cert, key };
  if (!isLoopback(choice.address) && (token === undefined || tls === undefined)) {
    throw invalid(
      `${choice.address} is reachable from other hosts: set ${section}.tokenFile, ${section}.certificateFile and ${section}.keyFile, or remove ${section}.address`,
    );
  }
  return { token, tls };
}

function read(
  choice: PortSettings,
  section: string,
  setting: 'tokenFile' | 'certificateFile' | 'keyFile',
) {
  if (choice[setting] === '') return undefined;
  try {
    return readFileSync(choice[setting], 'utf8');
  } catch (error) {
    throw invalid(`Failed to read ${section}.${setting}: ${messageOf(error)}`);
  }
}

function invalid(sentence: string): AppError {
  return new AppError('INVALID', `${sentence}.`);
}

import { readFileSync } from 'node:fs';
import { AppError, messageOf } from '@/common/errors';
import type { HttpChoice } from '../config/http-settings';
import { isLoopback } from '../transport/socket-address';

/** Tries are not counted, so it has to be beyond guessing. */
const TOKEN = /^[!-~]{20,512}$/;

export interface PortSecrets {
  readonly token: string | undefined;
  readonly tls: { readonly cert: string; readonly key: string } | undefined;
}

/** @throws {AppError} INVALID for a file that is of no use, and for too little beyond loopback */
export function readPortSecrets(choice: HttpChoice): PortSecrets {
  const token = read(choice, 'tokenFile')?.trim();
  const cert = read(choice, 'certificateFile');
  const key = read(choice, 'keyFile');
  if (token !== undefined && !TOKEN.test(token)) {
    throw invalid(
      `Expected one word of 20 to 512 characters in ${choice.tokenFile}; "openssl rand -hex 24" makes one`,
    );
  }
  if ((cert === undefined) !== (key === undefined)) {
    throw invalid('Expected both http.certificateFile and http.keyFile, or neither');
  }
  const tls = cert === undefined || key === undefined ? undefined : { cert, key };
  if (!isLoopback(choice.address) && (token === undefined || tls === undefined)) {
    throw invalid(
      `Other machines reach ${choice.address}: set http.tokenFile, http.certificateFile and http.keyFile, or leave http.address out`,
    );
  }
  return { token, tls };
}

function read(choice: HttpChoice, setting: 'tokenFile' | 'certificateFile' | 'keyFile') {
  if (choice[setting] === '') return undefined;
  try {
    return readFileSync(choice[setting], 'utf8');
  } catch (error) {
    throw invalid(`The file of http.${setting} cannot be read: ${messageOf(error)}`);
  }
}

function invalid(sentence: string): AppError {
  return new AppError('INVALID', `${sentence}.`);
}

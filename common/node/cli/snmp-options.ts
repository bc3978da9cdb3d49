import { resolve } from 'node:path';
import { z } from 'zod';
import { AppError, messageOf } from '@/common/base/errors';
import {
  AUTH_PROTOCOLS,
  PRIVACY_PROTOCOLS,
  type SnmpCredentials,
  snmpCredentials,
} from '@/common/monitoring/devices/snmp-target';
import { decodeTextFile } from '../decode-text-file';
import type { ValuesOf } from './command';

const optionalText = (help: string) => z.string().optional().describe(help);

/** Secrets are read from files, because other users of a host can see arguments. */
export const SNMP_OPTIONS = {
  communityFile: optionalText('File with the SNMPv2c or SNMPv1 community.'),
  snmpVersion: z.enum(['1', '2c']).optional().describe('With --community-file: 2c (default) or 1.'),
  user: optionalText('SNMPv3 user name.'),
  authFile: optionalText('File with the SNMPv3 authentication password.'),
  authProtocol: z
    .enum(AUTH_PROTOCOLS)
    .optional()
    .describe('sha (default), sha224, sha256, sha384, sha512 or md5.'),
  privacyFile: optionalText('File with the SNMPv3 privacy password.'),
  privacyProtocol: z
    .enum(PRIVACY_PROTOCOLS)
    .optional()
    .describe('aes (default), aes256 or aes256-cisco.'),
  context: optionalText('SNMPv3 context name.'),
};

const FLAGS: Readonly<Record<string, string>> = {
  community: '--community-file',
  authPassword: '--auth-file',
  privacyPassword: '--privacy-file',
};

/** @throws {AppError} INVALID for missing, conflicting or unreadable credentials */
export function readSnmpCredentials(
  options: ValuesOf<typeof SNMP_OPTIONS>,
  directory: string,
): SnmpCredentials {
  const { communityFile, user, authFile, authProtocol, privacyFile, privacyProtocol, context } =
    options;
  const ofVersion3 = [user, authFile, authProtocol, privacyFile, privacyProtocol, context];
  const isComplete =
    communityFile === undefined
      ? user !== undefined && authFile !== undefined && options.snmpVersion === undefined
      : ofVersion3.every((value) => value === undefined);
  if (!isComplete)
    throw new AppError(
      'INVALID',
      'Use either --community-file for SNMPv2c, or --user and --auth-file for SNMPv3.',
    );
  if (privacyProtocol !== undefined && privacyFile === undefined)
    throw new AppError('INVALID', '--privacy-protocol needs --privacy-file.');
  const read = (file: string | undefined) => file && readSecretLine(resolve(directory, file));
  const parsed = snmpCredentials.safeParse(
    communityFile === undefined
      ? {
          version: '3',
          user,
          authProtocol,
          privacyProtocol,
          context,
          authPassword: read(authFile),
          privacyPassword: read(privacyFile),
        }
      : { version: options.snmpVersion ?? '2c', community: read(communityFile) },
  );
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  const key = String(issue?.path[0]);
  throw new AppError('INVALID', `Invalid ${FLAGS[key] ?? `--${key}`}: ${issue?.message}.`);
}

function readSecretLine(path: string): string {
  let text: string;
  try {
    text = decodeTextFile(path);
  } catch (error) {
    throw new AppError('INVALID', `Cannot read ${path}: ${messageOf(error)}.`);
  }
  const line = text.replace(/^\uFEFF|[\r\n]\s*$/g, '');
  if (/[\r\n]/.test(line)) throw new AppError('INVALID', `${path} must contain a single line.`);
  return line;
}

import {
  CUMULATIVE,
  readSshdConfig,
  SSHD_CONFIG,
  type SshdDirective,
  type SshdSetting,
} from '@/agent/collectors/service/sshd-config';
import { AppError } from '@/common/base/errors';
import type { FileReader } from '../../files/file-reader';
import { readLinked } from '../../files/read-linked';

/** OpenSSH defaults that do not depend on the version or distribution. */
export const SSHD_DEFAULTS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    allowagentforwarding: 'yes',
    allowstreamlocalforwarding: 'yes',
    allowtcpforwarding: 'yes',
    banner: 'none',
    clientalivecountmax: '3',
    clientaliveinterval: '0',
    gatewayports: 'no',
    hostbasedauthentication: 'no',
    ignorerhosts: 'yes',
    kbdinteractiveauthentication: 'yes',
    logingracetime: '120',
    loglevel: 'info',
    maxauthtries: '6',
    maxsessions: '10',
    passwordauthentication: 'yes',
    permitemptypasswords: 'no',
    permittty: 'yes',
    permittunnel: 'no',
    permituserenvironment: 'no',
    permituserrc: 'yes',
    port: '22',
    pubkeyauthentication: 'yes',
    strictmodes: 'yes',
    tcpkeepalive: 'yes',
    usepam: 'no',
    x11forwarding: 'no',
    x11uselocalhost: 'yes',
  }),
);

const DURATION = /^(?:logingracetime|clientaliveinterval|unusedconnectiontimeout)$/;
const UNIT_SECONDS: Readonly<Record<string, number>> = { m: 60, h: 3_600, d: 86_400, w: 604_800 };
const ENUMERATED =
  /^(?:permitrootlogin|loglevel|syslogfacility|addressfamily|gatewayports|permittunnel|compression)$|forwarding$/;
const SYNONYMS = new Map([
  ['without-password', 'prohibit-password'],
  ['all', 'yes'],
  ['delayed', 'yes'],
  ['debug1', 'debug'],
]);

/** @throws {AppError} INVALID for an unreadable file or an include loop */
export async function readSshdSettings(files: FileReader): Promise<readonly SshdSetting[]> {
  const { settings, isComplete } = await readSshdConfig({
    read: (path) => readLinked(path, files),
    names: files.names,
  });
  if (isComplete) return settings;
  throw new AppError(
    'INVALID',
    `${SSHD_CONFIG} includes too many files; check for an Include loop`,
  );
}

/** Equivalent spellings have the same canonical value. */
export function canonicalValue({ keyword, values }: Omit<SshdDirective, 'name'>): string {
  if (CUMULATIVE.test(keyword)) return [...new Set(values.map(quoted))].sort().join(' ');
  const value = values.map(quoted).join(' ');
  const lower = value.toLowerCase();
  if (/^\d+$/.test(value)) return String(Number(value));
  if (DURATION.test(keyword) && /^\d[\dsmhdw]*$/.test(lower)) return String(secondsOf(lower));
  if (ENUMERATED.test(keyword)) return SYNONYMS.get(lower) ?? lower;
  return ['yes', 'no', 'none'].includes(lower) ? lower : value;
}

function quoted(value: string): string {
  return value.includes(' ') ? JSON.stringify(value) : value;
}

function secondsOf(duration: string): number {
  return [...duration.matchAll(/(\d+)(\D?)/g)].reduce(
    (sum, [, count, unit = '']) => sum + Number(count) * (UNIT_SECONDS[unit] ?? 1),
    0,
  );
}

/** The texts to match a forbidden pattern against. */
export function spellingsOf({ keyword, values }: Omit<SshdDirective, 'name'>): readonly string[] {
  const value = values.join(' ');
  if (/^(?:ciphers|macs)$|algorithms$/.test(keyword)) {
    // A leading minus removes the algorithms from the default list.
    return value.startsWith('-') ? [] : [value, ...value.replace(/^[+^]/, '').split(',')];
  }
  if (CUMULATIVE.test(keyword)) return [value, ...values];
  if (value.includes(' ')) return [value];
  const canonical = canonicalValue({ keyword, values });
  return [value, canonical, canonical.replace(/^prohibit-password$/, 'without-password')];
}

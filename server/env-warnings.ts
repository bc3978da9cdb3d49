import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { AppError } from '@/common/base/errors';
import { nearest } from '@/common/base/nearest';

const ORIGIN_PATH =
  'OPSBRO_ORIGIN: OpsBro cannot be served under a path. Remove the path, and give OpsBro its own host name or port.';
const PREFIX = /^OPSBRO_/;

/**
 * Finds server settings that have no effect. Values are omitted, because they may be secret.
 * @param known the names of the server's variables
 */
export function environmentWarnings(
  given: Readonly<Record<string, string | undefined>>,
  known: readonly string[],
): string[] {
  const byStem = new Map(known.map((name) => [name.replace(PREFIX, ''), name]));
  // The agent and the client have variables too, so only near misses are reported.
  const warnings = Object.keys(given)
    .filter(
      (name) => PREFIX.test(name) && !known.includes(name) && !/^OPSBRO_(?:NAME$|TEST_)/.test(name),
    )
    .flatMap((name) => {
      const meant = byStem.get(nearest(name.replace(PREFIX, ''), byStem.keys()) ?? '');
      return meant === undefined ? [] : [`${name} is ignored; did you mean ${meant}?`];
    });
  if (/^\w+:\/\/[^/?#]+\/+[^/?#]/.test(given.OPSBRO_ORIGIN ?? '')) warnings.push(ORIGIN_PATH);
  if (/[@?#]/.test(given.OPSBRO_ORIGIN ?? ''))
    warnings.push('OPSBRO_ORIGIN: only the scheme, host and port are used.');
  if (given.OPSBRO_FORWARD_WRITE_AUTHORIZATION_FILE && !given.OPSBRO_FORWARD_WRITE)
    warnings.push(
      'OPSBRO_FORWARD_WRITE_AUTHORIZATION_FILE is ignored without OPSBRO_FORWARD_WRITE.',
    );
  for (const name of known.filter((one) => one.startsWith('OPSBRO_VICTORIAMETRICS_'))) {
    if (given[name] && !given.OPSBRO_VICTORIAMETRICS)
      warnings.push(`${name} is ignored without OPSBRO_VICTORIAMETRICS.`);
  }
  return warnings;
}

/**
 * An existing server only warns, because earlier versions ignored the path.
 * @throws {AppError} INVALID at the first start
 */
export function refuseOriginPath(warnings: readonly string[], dataDirectory: string): void {
  if (warnings.includes(ORIGIN_PATH) && !existsSync(join(dataDirectory, 'server/keys')))
    throw new AppError('INVALID', ORIGIN_PATH);
}

import { posix } from 'node:path';
import {
  expandKeyPath,
  fingerprintOf,
  parseAuthorizedKey,
} from '@/agent/collectors/service/authorized-key';
import { AppError } from '@/common/base/errors';
import {
  COMPLIANT,
  type Finding,
  joinFindings,
  manualFinding,
} from '../../definitions/define-rule-type';
import type { FileReader } from '../../files/file-reader';
import type { UserAccount } from '../accounts';
import { keyFilePatterns } from '../formats/authorized-key-files';
import type { MachineView } from '../machine-view';
import { joinLines, linesOf, textFinding } from '../text-finding';

const LINKS_MAX = 40;

/** Removes keys, whatever their options and comments, from every file that sshd reads. */
export async function revocationFinding(
  accounts: readonly UserAccount[],
  fingerprints: ReadonlySet<string>,
  machine: MachineView,
): Promise<Finding> {
  const isRevoked = (line: string): boolean => {
    const key = parseAuthorizedKey(line);
    return key !== undefined && fingerprints.has(fingerprintOf(key.blob));
  };
  const edit = (text: string): string =>
    joinLines(linesOf(text).filter((line) => !isRevoked(line)));
  const seen = new Set<string>();
  const findingAt = async (path: string): Promise<Finding> => {
    const file = await regularFileAt(path, machine.files);
    if (file === undefined || seen.has(file)) return COMPLIANT;
    seen.add(file);
    const hasKey = linesOf((await machine.files.text(file)) ?? '').some(isRevoked);
    return hasKey ? textFinding({ file }, machine, edit, isRevoked) : COMPLIANT;
  };
  const findings: Finding[] = [];
  for (const account of accounts) {
    for (const pattern of await keyFilePatterns(account, machine)) {
      const path = expandKeyPath(pattern, account);
      findings.push(await findingAt(path).catch((error: unknown) => unreadable(path, error)));
    }
  }
  return joinFindings(findings);
}

/** One user's broken file must not keep the key valid for the other accounts. */
function unreadable(path: string, error: unknown): Finding {
  if (!AppError.is(error)) throw error;
  const difference = { what: path, expected: 'a readable key file', found: 'an unreadable file' };
  return manualFinding([difference], error.message);
}

/**
 * Follows symlinks, as sshd does. That is safe for a path that a user controls, because only lines
 * with a revoked key are ever removed.
 */
async function regularFileAt(written: string, files: FileReader): Promise<string | undefined> {
  const names = written.split('/');
  let [path, kind]: [string, string | undefined] = ['/', 'directory'];
  for (let links = 0; names.length > 0 && kind === 'directory' && links < LINKS_MAX; ) {
    const next = posix.join(path, names.shift() ?? '');
    const found = next === '/' ? 'directory' : (await files.facts(next))?.kind;
    if (found !== 'link') {
      [path, kind] = [next, found];
      continue;
    }
    const target = (await files.link(next)) ?? '';
    links += 1;
    names.unshift(...target.split('/'));
    if (target.startsWith('/')) path = '/';
  }
  return names.length === 0 && kind === 'file' ? path : undefined;
}

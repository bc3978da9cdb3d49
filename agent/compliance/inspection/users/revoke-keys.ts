import { fingerprintOf, parseAuthorizedKey } from '@/agent/collectors/service/authorized-key';
import { AppError } from '@/common/base/errors';
import {
  COMPLIANT,
  doubtfulFinding,
  type Finding,
  joinFindings,
  manualFinding,
} from '../../definitions/define-rule-type';
import { resolveLinks } from '../../files/read-linked';
import type { UserAccount } from '../accounts';
import type { MachineView } from '../machine-view';
import { joinLines, linesOf, textFinding } from '../text-finding';
import { listedKeys } from './ignored-keys';
import { keysAt } from './key-files';
import type { KeyPolicy, KeySources } from './key-sources';
import { otherKeySourceOf } from './other-key-sources';

interface RevocationScope {
  readonly accounts: readonly UserAccount[];
  readonly sources: KeySources;
  /** The source of further accounts, whose key files are not read. */
  readonly directory?: string | undefined;
}

/** Accounts whose files are read at the same time. */
const CONCURRENCY = 16;

/**
 * Removes keys, whatever their options and comments, from every file that sshd reads. It follows
 * symlinks, which is safe because only lines with a revoked key are ever removed.
 */
export async function revocationFinding(
  { accounts, sources, directory }: RevocationScope,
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
  const authorityFiles: string[] = [];
  const findingAt = async (path: string): Promise<Finding> => {
    const found = await keysAt(path, machine);
    if (found.some(({ isAuthority }) => isAuthority)) authorityFiles.push(path);
    if (!found.some(({ fingerprint }) => fingerprints.has(fingerprint))) return COMPLIANT;
    const { path: file } = await resolveLinks(path, machine.files);
    if (seen.has(file)) return COMPLIANT;
    seen.add(file);
    return textFinding({ file }, machine, edit, isRevoked);
  };
  const findingOf = async (account: UserAccount): Promise<Finding> => {
    const findings: Finding[] = [];
    try {
      for (const path of await sources.pathsOf(account))
        findings.push(await findingAt(path).catch((error: unknown) => unreadable(path, error)));
    } catch (error) {
      findings.push(unreadable(`key files of ${account.name}`, error));
    }
    return joinFindings(findings);
  };
  const findings: Finding[] = [];
  for (let at = 0; at < accounts.length; at += CONCURRENCY)
    findings.push(...(await Promise.all(accounts.slice(at, at + CONCURRENCY).map(findingOf))));
  const open: KeyPolicy[] = [];
  for (const policy of sources.policies)
    if (!(await refusesAll(fingerprints, policy, sources))) open.push(policy);
  if (open.length === 0) return joinFindings([...findings, sources.answers]);
  const [authorityFile] = authorityFiles.sort();
  const gap = [
    await otherKeySourceOf(open, sources.host),
    authorityFile &&
      `a cert-authority line in ${authorityFile} would accept a certificate for the key`,
    directory && `the key files of accounts from ${directory} (nsswitch.conf) are not read`,
  ].find(Boolean);
  return joinFindings([
    ...findings,
    sources.answers,
    gap ? doubtfulFinding(`${gap}; list the key in the RevokedKeys file of sshd`) : COMPLIANT,
  ]);
}

/** Whether RevokedKeys lists the keys for every connection, so that no source can allow them. */
async function refusesAll(
  fingerprints: ReadonlySet<string>,
  policy: KeyPolicy,
  { host }: KeySources,
): Promise<boolean> {
  const path = policy.setting('revokedkeys') ?? '';
  if (!path.startsWith('/') || policy.possible('revokedkeys').some(([each]) => each !== path))
    return false;
  const { text = '' } = await host.read(path).catch(() => ({ text: '' }));
  const listed = new Set([...listedKeys(text)].map(fingerprintOf));
  return [...fingerprints].every((each) => listed.has(each));
}

/** One user's broken file must not keep the key valid for the other accounts. */
function unreadable(what: string, error: unknown): Finding {
  if (!AppError.is(error)) throw error;
  const difference = { what, expected: 'a readable key file', found: 'an unreadable file' };
  return manualFinding([difference], error.message);
}

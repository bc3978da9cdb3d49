import { posix } from 'node:path';
import { expandKeyPath } from '@/agent/collectors/service/authorized-key';
import { expandKeyFiles } from '@/agent/collectors/service/sshd-effective';
import { hasEscapedBytes } from '@/agent/platform/lossless-text';
import {
  COMPLIANT,
  type Finding,
  joinFindings,
  manualFinding,
} from '../../definitions/define-rule-type';
import type { FileReader } from '../../files/file-reader';
import { readLinked } from '../../files/read-linked';
import type { UserAccount } from '../accounts';
import { caseVariants, withoutSudoUser } from '../formats/sudoers-users';
import type { MachineView } from '../machine-view';
import { absentPathFinding } from '../text-finding';
import { isZoneJobOf } from '../zone-job';
import { readKeySources } from './key-sources';

/** Debian, Red Hat, SUSE and Alpine. */
const CRONTABS = [
  '/var/spool/cron/crontabs',
  '/var/spool/cron',
  '/var/spool/cron/tabs',
  '/etc/crontabs',
];
const AT_JOBS = ['/var/spool/cron/atjobs', '/var/spool/at', '/var/spool/atjobs', '/var/spool/atd'];
const CRON_USER = /^[ \t]*(?:@\w+[ \t]+|[-\d*]\S*[ \t]+(?:\S+[ \t]+){4})(\S+).*\n?/gm;
const SUDO_INCLUDE = /^(?:#|[ \t]*@)include(dir)?[ \t]+"?([^\s"]+)/gm;

/** The regular files in these directories, except hidden ones. */
async function filesIn(
  directories: readonly string[],
  files: FileReader,
): Promise<{ path: string; uid: number }[]> {
  const found = [];
  for (const directory of directories) {
    if ((await files.facts(directory))?.kind !== 'directory') continue;
    // A name in another encoding cannot be opened, and is not that of an account.
    for (const name of (await files.names(directory)).filter((each) => !hasEscapedBytes(each))) {
      const path = `${directory}/${name}`;
      const facts = await files.facts(path);
      if (facts?.kind === 'file' && !name.startsWith('.')) found.push({ path, uid: facts.uid });
    }
  }
  return found;
}

async function removals(found: readonly { path: string }[], files: FileReader): Promise<Finding> {
  return joinFindings(await Promise.all(found.map(({ path }) => absentPathFinding(path, files))));
}

export async function crontabFinding(name: string, files: FileReader): Promise<Finding> {
  const all = await filesIn(CRONTABS, files);
  return removals(
    all.filter(({ path }) => posix.basename(path) === name),
    files,
  );
}

export async function atJobsFinding(uid: number, files: FileReader): Promise<Finding> {
  return removals(
    (await filesIn(AT_JOBS, files)).filter((job) => job.uid === uid),
    files,
  );
}

/** @param text a crontab with a user column */
export function withoutJobsOf(name: string, text: string): string {
  return text.replace(CRON_USER, (line, user) =>
    user === name || isZoneJobOf(name, line) ? '' : line,
  );
}

/** Debian's cron ignores a whole file if one of its lines names an unknown user. */
export async function systemJobsFinding(name: string, files: FileReader): Promise<Finding> {
  const findings: Finding[] = [];
  for (const file of [{ path: '/etc/crontab' }, ...(await filesIn(['/etc/cron.d'], files))]) {
    const { path, text } = await readLinked(file.path, files);
    const content = withoutJobsOf(name, text);
    if (content === text) continue;
    findings.push({
      differences: [{ what: path, expected: `no job of ${name}`, found: 'a job' }],
      changes: [{ is: 'file', path, content, was: text, rights: {} }],
    });
  }
  return joinFindings(findings);
}

/** Removes the key files that no other account shares. */
export async function keysFinding(account: UserAccount, machine: MachineView): Promise<Finding> {
  const { files } = machine;
  const others = (await machine.accounts()).users.filter(({ name }) => name !== account.name);
  const { patterns } = await readKeySources(machine, account);
  const own = patterns.filter((pattern) => {
    const path = expandKeyPath(pattern, account);
    return !others.some((other) => expandKeyPath(pattern, other) === path);
  });
  // A wildcard below a user's symlink must not select another account's files.
  const names: FileReader['names'] = (path) => files.names(path).catch(() => []);
  const paths = await expandKeyFiles(own, account, { names });
  // The user controls these paths, and a symlink among them must not prevent the removal.
  const findings = await Promise.all(
    paths.map((path) => absentPathFinding(path, files).catch(() => COMPLIANT)),
  );
  return joinFindings(findings.filter(({ changes }) => changes.length > 0));
}

/** @param names the user's name, and `#UID` */
export async function sudoFinding(
  names: readonly string[],
  machine: MachineView,
): Promise<Finding> {
  const findings: Finding[] = [];
  const { texts, required } = await readSudoers(machine.files);
  const accounts = (await machine.accounts()).users.map(({ name }) => name);
  const variants = caseVariants(names[0] ?? '', [...texts.values()].join('\n')).filter(
    (name) => !accounts.includes(name),
  );
  for (const [path, was] of texts) {
    const { text: content, isInAlias } = withoutSudoUser(was, [...names, ...variants]);
    const difference = { what: path, expected: `no entry for ${names[0]}`, found: 'an entry' };
    if (isInAlias) {
      const remark = `${names[0]} is the only member of a User_Alias; remove that alias with visudo, or from the rule that writes this file`;
      findings.push(manualFinding([{ ...difference, found: 'an alias' }], remark));
    }
    if (content === was) continue;
    const check = ['visudo', '-c', '-q', '-f', '{file}'];
    findings.push({
      differences: [difference],
      changes: [
        content.trim() === '' && !required.has(path)
          ? { is: 'remove', path, was: { is: 'file', content: was } }
          : { is: 'file', path, content, was, rights: {}, check },
      ],
    });
  }
  return joinFindings(findings);
}

/** @returns `required`: the files that sudo opens by name, which must continue to exist */
export async function readSudoers(
  files: FileReader,
): Promise<{ texts: Map<string, string>; required: Set<string> }> {
  const dropIns = async (directory: string): Promise<string[]> =>
    (await files.names(directory))
      .filter((name) => !/\.|~$/.test(name))
      .map((name) => `${directory}/${name}`);
  const required = new Set(['/etc/sudoers', '/etc/sudoers-rs']);
  const queue = [...required, ...(await dropIns('/etc/sudoers.d'))];
  const texts = new Map<string, string>();
  for (const file of queue) {
    if ((await files.facts(file))?.kind === 'directory') continue;
    const { path, text } = await readLinked(file, files);
    if (path !== file) required.add(path);
    if (texts.has(path)) continue;
    texts.set(path, text);
    for (const [, isDirectory, name = ''] of text.matchAll(SUDO_INCLUDE)) {
      const target = posix.resolve(posix.dirname(path), name);
      required.add(target);
      queue.push(...(isDirectory ? await dropIns(target) : [target]));
    }
  }
  return { texts, required };
}

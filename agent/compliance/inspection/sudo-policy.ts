import { AppError } from '@/common/base/errors';
import {
  COMPLIANT,
  type Finding,
  joinFindings,
  manualFinding,
  RejectedConfiguration,
} from '../definitions/define-rule-type';
import type { MachineView } from './machine-view';
import { readSudoers } from './users/user-files';

const MAIN = '/etc/sudoers';
const GRANTS_MAX = 4;
const REASON_LENGTH_MAX = 300;
/** A grant to one user, on every host and as root, up to its first command without arguments. */
const PLAIN_GRANT =
  /^[ \t]*([a-z_][\w.-]*)[ \t]+ALL[ \t]*=[ \t]*(?:\((?:root|ALL)(?:[ \t]*:[ \t]*\w+)?\)[ \t]*)?(?:[A-Z_]+:[ \t]*)*(ALL|\/[\w./-]*\w(?:[ \t]+[\w@./-]+)*)[ \t]*(?:,|$)/gm;

export interface SudoPolicy {
  /** The files that visudo parsed. */
  readonly parsed: readonly string[];
  /** Everything that sudo's answers depend on. */
  readonly inputs: string;
}

/**
 * Has visudo parse the whole policy.
 * @param own the rule's file, and its content
 * @returns `undefined` if there is no visudo that lists included files
 * @throws {RejectedConfiguration} for an error that this file causes
 * @throws {AppError} INVALID for an error elsewhere, if this file has content
 */
export async function readSudoPolicy(
  own: { readonly file: string; readonly text: string },
  { files, ask }: MachineView,
): Promise<SudoPolicy | undefined> {
  const programs = ['/usr/sbin/visudo', '/usr/bin/visudo'];
  const found = await Promise.all(programs.map((path) => files.facts(path).catch(() => undefined)));
  if (!found.some(Boolean) || !(await files.facts(MAIN))) return undefined;
  const { texts } = await readSudoers(files);
  const others = ['/etc/passwd', '/etc/group', '/etc/nsswitch.conf', '/etc/sudo.conf'];
  const hashes = await Promise.all(
    others.map((path) => files.hash(path, 'sha256').catch(() => '')),
  );
  const inputs = JSON.stringify([[...texts], hashes, await files.facts('/etc/sudoers.d')]);
  // With -f, visudo accepts modes such as 0644 in other files, as sudo does.
  const exit = await ask(['visudo', '-c', '-f', MAIN], { inputs });
  if (exit.is === 'failed') throw new AppError('INVALID', `visudo failed: ${exit.reason}`);
  if (exit.code !== 0) {
    const output = `${exit.stderr}${exit.stdout}`.trim();
    const message = `visudo rejects the policy: ${output.split('\n')[0]?.slice(0, REASON_LENGTH_MAX)}`;
    if (isCausedBy(own, output)) throw new RejectedConfiguration(message);
    if (own.text === '') return undefined;
    throw new AppError('INVALID', message);
  }
  const parsed = [...exit.stdout.matchAll(/^(.+): parsed OK$/gm)].map(([, path = '']) =>
    path.replaceAll('//', '/'),
  );
  if (own.text === '' || parsed.includes(own.file)) return { parsed, inputs };
  const version = await ask(['visudo', '-V'], { inputs });
  return version.is === 'ended' && version.stdout.includes('grammar')
    ? { parsed, inputs }
    : undefined;
}

/** A duplicate alias is reported for the file that is read later. */
function isCausedBy(
  { file, text }: { readonly file: string; readonly text: string },
  output: string,
): boolean {
  const aliases = [...text.matchAll(/(?:_Alias|:)[ \t]+([A-Z][A-Z0-9_]*)[ \t]*=/g)];
  return (
    new RegExp(`${file}(?![\\w-]|: parsed OK)`).test(output) ||
    aliases.some(([, name]) => output.includes(`"${name}"`))
  );
}

/** Asks sudo whether the entry's first plain grants are in effect. A later entry can deny them. */
export async function grantsFinding(
  entry: string,
  { inputs }: SudoPolicy,
  machine: MachineView,
): Promise<Finding> {
  // The entry itself may withdraw a grant.
  if (/![ \t]*(?:\/|[A-Z])/.test(entry)) return COMPLIANT;
  const { users } = await machine.accounts();
  const findings: Finding[] = [];
  for (const [, user = '', granted = ''] of [...entry.matchAll(PLAIN_GRANT)].slice(0, GRANTS_MAX)) {
    if (!users.some(({ name }) => name === user)) continue;
    const command = granted === 'ALL' ? ['/bin/true'] : granted.split(/[ \t]+/);
    const words = ['sudo', '-n', '-l', '-U', user, '--', ...command];
    const exit = await machine.ask(words, { inputs, isPrivileged: true });
    // sudo denies silently. It explains other failures, such as a command that is not installed yet.
    const isDenied =
      exit.is === 'ended' &&
      exit.code === 1 &&
      /^(?:.*unable to resolve host.*\n)*$/.test(exit.stderr);
    if (!isDenied) continue;
    const difference = {
      what: `sudo ${command[0]} for ${user}`,
      expected: 'allowed',
      found: 'denied',
    };
    findings.push(
      manualFinding(
        [difference],
        `another entry or policy takes precedence; see "sudo -l -U ${user}"`,
      ),
    );
  }
  return joinFindings(findings);
}

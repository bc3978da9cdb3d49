import type { PluginExit } from '@/agent/platform/plugin-process';
import {
  COMPLIANT,
  doubtfulFinding,
  type Finding,
  joinFindings,
  manualFinding,
  RejectedConfiguration,
} from '../definitions/define-rule-type';
import type { MachineView } from './machine-view';
import { failureOf } from './program-answers';
import { readSudoers } from './users/user-files';

const MAIN = '/etc/sudoers';
const PROGRAMS = ['/usr/sbin/visudo', '/usr/bin/visudo', '/usr/bin/sudo'];
const GRANTS_MAX = 4;
const REASON_LENGTH_MAX = 300;
/** A grant to one user, on every host and as root, up to its first command without arguments. */
const PLAIN_GRANT =
  /^[ \t]*([a-z_][\w.-]*)[ \t]+ALL[ \t]*=[ \t]*(?:\((?:root|ALL)(?:[ \t]*:[ \t]*\w+)?\)[ \t]*)?(?:[A-Z_]+:[ \t]*)*(ALL|\/[\w./-]*\w(?:[ \t]+[\w@./-]+)*)[ \t]*(?:,|$)/gm;

export interface SudoPolicy {
  /** The files that visudo parsed; `undefined` if it does not list included files. */
  readonly parsed: readonly string[] | undefined;
  /** Why visudo did not accept the policy. */
  readonly failure?: string;
  /** Everything that sudo's answers depend on. */
  readonly inputs: string;
}

/**
 * Has visudo parse the whole policy.
 * @param own the rule's file, and its content
 * @returns `undefined` if sudo is not installed
 * @throws {RejectedConfiguration} for an error that this file causes
 */
export async function readSudoPolicy(
  own: { readonly file: string; readonly text: string },
  { files, ask }: MachineView,
): Promise<SudoPolicy | undefined> {
  const found = await Promise.all(PROGRAMS.map((path) => files.facts(path).catch(() => undefined)));
  if (!found.some(Boolean)) return undefined;
  const { texts } = await readSudoers(files);
  const others = ['/etc/passwd', '/etc/group', '/etc/nsswitch.conf', '/etc/sudo.conf'];
  const hashes = await Promise.all(
    others.map((path) => files.hash(path, 'sha256').catch(() => '')),
  );
  const inputs = JSON.stringify([[...texts], hashes, await files.facts('/etc/sudoers.d')]);
  // With -f, visudo accepts modes such as 0644 in other files, as sudo does.
  const main = (await files.facts(MAIN)) ? ['-f', MAIN] : [];
  const exit = await ask(['visudo', '-c', ...main], { inputs });
  if (exit.is === 'failed')
    return { parsed: undefined, inputs, failure: `visudo failed: ${exit.reason}` };
  if (exit.code !== 0) {
    const output = `${exit.stderr}${exit.stdout}`.trim();
    const message = `visudo rejects the policy: ${output.split('\n')[0]?.slice(0, REASON_LENGTH_MAX)}`;
    if (isCausedBy(own, output)) throw new RejectedConfiguration(message);
    return { parsed: undefined, inputs, failure: message };
  }
  const parsed = [...exit.stdout.matchAll(/^(.+): parsed OK$/gm)].map(([, path = '']) =>
    path.replaceAll('//', '/'),
  );
  if (own.text === '' || parsed.includes(own.file)) return { parsed, inputs };
  const version = await ask(['visudo', '-V'], { inputs });
  const listsFiles = version.is === 'ended' && version.stdout.includes('grammar');
  return { parsed: listsFiles ? parsed : undefined, inputs };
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
    findings.push(answerFinding(user, command, exit));
  }
  return joinFindings(findings);
}

function answerFinding(user: string, [program]: readonly string[], exit: PluginExit): Finding {
  // A later rule may install the command.
  if (exit.is === 'ended' && (exit.code === 0 || /command not found/.test(exit.stderr)))
    return COMPLIANT;
  // sudo denies silently, and explains other failures.
  const isDenied =
    exit.is === 'ended' &&
    exit.code === 1 &&
    /^(?:.*unable to resolve host.*\n)*$/.test(exit.stderr);
  if (!isDenied) return doubtfulFinding(`sudo -l failed: ${failureOf(exit)}`);
  return manualFinding(
    [{ what: `sudo ${program} for ${user}`, expected: 'allowed', found: 'denied' }],
    `another entry or policy takes precedence; see "sudo -l -U ${user}"`,
  );
}

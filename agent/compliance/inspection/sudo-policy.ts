import { RejectedConfiguration } from '../definitions/define-rule-type';
import type { MachineView } from './machine-view';
import { readSudoers } from './users/user-files';

const MAIN = '/etc/sudoers';
const PROGRAMS = ['/usr/sbin/visudo', '/usr/bin/visudo', '/usr/bin/sudo'];
const REASON_LENGTH_MAX = 300;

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

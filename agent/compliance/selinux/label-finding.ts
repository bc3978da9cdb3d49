import { pasteQuote } from '@/agent/platform/shell-quote';
import { messageOf } from '@/common/base/errors';
import {
  COMPLIANT,
  deferredFinding,
  doubtfulFinding,
  type Finding,
  joinFindings,
  unverifiedFinding,
} from '../definitions/define-rule-type';
import type { MachineView } from '../inspection/machine-view';
import { type WrongLabel, wrongLabels } from './wrong-labels';

/** The only type that every policy lets sshd read in a home directory. */
const KEY_FILE_TYPE = 'ssh_home_t';

/** Inspects an item. On a host with SELinux, it also compares the labels of the item's paths. */
export async function inspectWithLabels(
  machine: MachineView,
  inspect: (machine: MachineView) => Promise<Finding>,
): Promise<Finding> {
  const { labels } = machine;
  if (labels === undefined) return inspect(machine);
  const paths = new Set<string>();
  const own = await inspect({
    ...machine,
    accounts: () => machine.accounts(),
    packages: () => machine.packages(),
    requireLabel: (path) => paths.add(path),
  });
  if (own.hold !== undefined || paths.size === 0) return own;
  const ofLabels = await wrongLabels([...paths], labels).then(
    (wrong) => wrong.map(labelFinding),
    (error: unknown) => [unverifiedFinding('the SELinux labels', messageOf(error))],
  );
  const { preparation } = own;
  return { ...joinFindings([own, ...ofLabels]), ...(preparation && { preparation }) };
}

function labelFinding({ path, found, expected, mayBeIntended }: WrongLabel): Finding {
  const differences = [{ what: `SELinux label of ${path}`, expected, found }];
  if (!mayBeIntended)
    return { differences, changes: [{ is: 'rights', path, rights: {}, label: expected }] };
  return deferredFinding(
    differences,
    `a service may depend on this label, so it is not changed; to keep it, run ${keepCommand(path, found)}; otherwise run restorecon ${pasteQuote(path)}`,
  );
}

/** The policy has no rule for a home directory in an unusual place. */
export async function keyLabelFinding(file: string, { labels }: MachineView): Promise<Finding> {
  const label = (await labels?.([file]).catch(() => undefined))?.get(file);
  if (label === undefined || [label.found, label.expected].includes(KEY_FILE_TYPE))
    return COMPLIANT;
  const directory = file.slice(0, file.lastIndexOf('/'));
  return doubtfulFinding(
    `SELinux may keep sshd from reading ${file}, whose label is ${label.found}; run ${keepCommand(directory, KEY_FILE_TYPE)} && restorecon -R ${pasteQuote(directory)}`,
  );
}

function keepCommand(path: string, type: string): string {
  const pattern = `${path.replace(/[^\w/ -]/g, '\\$&').replaceAll(' ', '\\x20')}(/.*)?`;
  return `semanage fcontext -a -t ${type} ${pasteQuote(pattern)}`;
}

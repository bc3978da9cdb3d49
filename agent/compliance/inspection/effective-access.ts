import {
  COMPLIANT,
  deferredFinding,
  type Finding,
  joinFindings,
  unverifiedFinding,
} from '../definitions/define-rule-type';
import type { DesiredPermissions } from '../definitions/parameter-schemas';
import type { FileFacts } from '../files/file-reader';
import { resolveLinks } from '../files/read-linked';
import type { MachineView } from './machine-view';
import { type AskOptions, failureOf } from './program-answers';
import { rightsDifferences, rightsOf } from './rights';

const OTHERS_READ = 0o004;
const PERMISSION_BITS = { r: 4, w: 2, x: 1 };

/** The C library silently skips a configuration file that the calling user cannot read. */
export async function unreadableFinding(path: string, { files }: MachineView): Promise<Finding> {
  const mode = (await files.facts(path))?.mode ?? OTHERS_READ;
  if (mode & OTHERS_READ) return COMPLIANT;
  return deferredFinding(
    [{ what: `permissions of ${path}`, expected: 'readable by all', found: mode.toString(8) }],
    `programs of other users ignore the file; run "chmod o+r ${path}"`,
  );
}

/** The access that a path with the desired owner, group and mode grants beyond them. */
export async function accessFinding(
  path: string,
  wanted: DesiredPermissions,
  machine: MachineView,
): Promise<Finding> {
  const { files } = machine;
  if ((await files.facts(path))?.kind !== 'link') return aclFinding(path, wanted, machine);
  // The kernel ignores the owner and mode of a symlink.
  const target = await resolveLinks(path, files);
  const facts = target.kind && (await files.facts(target.path));
  if (!facts) return COMPLIANT;
  const accounts = await machine.accounts();
  const differences = rightsDifferences(target.path, rightsOf(wanted, accounts), facts, accounts);
  return joinFindings([
    deferredFinding(differences, `${path} is a symlink; name ${target.path} in the rule`),
    await aclFinding(target.path, wanted, machine),
  ]);
}

async function aclFinding(
  path: string,
  { permissions: mode = 0 }: DesiredPermissions,
  { ask, files, root }: MachineView,
): Promise<Finding> {
  // The group bits limit every ACL entry, so with 0600 or 0644 none can grant more than all have.
  const extra = (mode >> 3) & ~mode & 0o7;
  if (extra === 0) return COMPLIANT;
  const what = `the ACL of ${path}`;
  const real = root === '/' ? path : `${root}${path}`;
  // Setting an ACL changes the version.
  const version = await files.version(path);
  const cache: AskOptions = version === undefined ? {} : { inputs: version, isLasting: true };
  // getfacl is often not installed, but ls marks a file that has an ACL.
  const listed = await ask(['ls', '-ldn', '--', real], cache);
  if (listed.is === 'failed' || listed.code !== 0)
    return unverifiedFinding(what, failureOf(listed));
  if (listed.stdout[10] !== '+') return COMPLIANT;
  const acl = await ask(['getfacl', '--access', '--numeric', '--omit-header', '--', real], cache);
  if (acl.is === 'failed' || acl.code !== 0)
    return unverifiedFinding(what, `${failureOf(acl)}; install the acl package`);
  const expected = `no access beyond mode ${mode.toString(8)}`;
  const entries = widerEntries(acl.stdout, extra, await files.facts(path));
  return deferredFinding(
    entries.map((found) => ({ what: `ACL of ${path}`, expected, found })),
    'remove the entry with setfacl -x or, if it is intended, omit permissions from the rule',
  );
}

/** The entries that grant one of these bits to an account other than the file's owner and group. */
function widerEntries(acl: string, bits: number, facts: FileFacts | undefined): string[] {
  const own = [`user:${facts?.uid}`, `group:${facts?.gid}`];
  const letters = Object.entries(PERMISSION_BITS).filter(([, bit]) => bit & bits);
  return [...acl.matchAll(/^((?:user|group):\d+):(\S+)/gm)]
    .filter(([, account = '']) => !own.includes(account))
    .filter(([, , granted = '']) => letters.some(([letter]) => granted.includes(letter)))
    .map(([entry]) => entry);
}

import { z } from 'zod';
import { accountClaims, type Claim, valueClaims } from '../definitions/claims';
import {
  COMPLIANT,
  defineRuleType,
  type Finding,
  joinFindings,
} from '../definitions/define-rule-type';
import { accountId, accountName, path, yesOrNo } from '../definitions/parameter-schemas';
import { readLinked } from '../files/read-linked';
import type { GroupAccount, UserAccount } from '../inspection/accounts';
import { listOrText } from '../inspection/formats/list-parameter';
import { isAlpine } from '../inspection/is-alpine';
import type { MachineView } from '../inspection/machine-view';
import { EXPIRE, lockFinding, NO_PASSWORD } from '../inspection/users/account-lock';
import { directoryAccounts, directoryFinding } from '../inspection/users/directory-accounts';
import { absentUserFinding, lockedUserFinding } from '../inspection/users/end-access';
import { homeFinding, isHomeReserved } from '../inspection/users/home-directory';
import { systemIdFinding } from '../inspection/users/system-ids';
import { userCommand } from '../inspection/users/user-command';

const FIRST_REGULAR_GID = 1_000;

const parameters = z
  .strictObject({
    name: accountName.describe('User name.'),
    uid: accountId.optional().describe('UID.'),
    gid: z
      .union([accountId, accountName], 'expected a GID or a group name')
      .optional()
      .describe('Primary group, by GID or name.'),
    display_name: z
      .string()
      .regex(/^[^:,\n\0]{0,256}$/, 'expected a name without : and ,')
      .optional()
      .describe('Full name.'),
    home_dir: path.optional().describe('Home directory. Existing files are not moved.'),
    shell: path.optional().describe('Login shell.'),

    create_home: yesOrNo
      .optional()
      .describe(
        'Create a missing home directory. Default: only for a new user, unless home_dir is outside /home or another rule creates that path.',
      ),
    system: yesOrNo
      .optional()
      .describe(
        'Set to true to create it with a system UID and, by default, no home directory. An existing user is not renumbered.',
      ),
    groups: listOrText(z.array(accountName).max(256))
      .optional()
      .describe('Supplementary groups. The user is removed from all others.'),
    append: yesOrNo.optional().describe('Set to true to keep groups that are not listed.'),
    locked: yesOrNo
      .optional()
      .describe('Lock and expire the account, and end its sessions. False unlocks it.'),
    create: yesOrNo
      .optional()
      .describe('Set to false to change the user only on hosts where it exists.'),
    present: yesOrNo
      .optional()
      .describe(
        'Set to false to remove the user with their sessions, SSH keys, sudo entries and jobs.',
      ),
    remove_home: yesOrNo
      .optional()
      .describe('When removing the user, also delete the home directory and mailbox.'),
  })
  .refine(
    ({ name, uid, locked, present }) =>
      (name !== 'root' && uid !== 0) || (!locked && present !== false),
    {
      error: 'root cannot be locked or removed',
    },
  );

type DesiredUser = z.output<typeof parameters>;

export const user = defineRuleType({
  name: 'user',
  originalName: 'system-user',
  summary: 'Creates, changes, locks or removes a local user. Omitted attributes are unchanged.',
  proof:
    'The account files have the attributes; a locked user is expired and has no session. With system and no uid, the UID is outside the range of regular users in /etc/login.defs. A user who is missing from them is also looked up with getent. If a removed user remains, sudo -l reports the remaining rights.',
  parameters,
  manages({ name, uid, gid, display_name, home_dir, shell, locked, present = true, ...wanted }) {
    const object = `user ${name}`;
    if (!present) return valueClaims(object, { existence: false });
    const attributes = {
      UID: uid,
      'display name': display_name,
      home: home_dir,
      shell,
      lock: locked,
    };
    return [
      ...valueClaims(object, {
        existence: wanted.create === false ? undefined : true,
        ...attributes,
      }),
      ...accountClaims(object, { 'primary group': gid }),
      ...groupClaims({ ...wanted, name, gid }),
    ];
  },
  removes({ name: account, locked, present = true }) {
    if (!present) return { is: 'deleted', account };
    return locked ? { is: 'locked', account } : undefined;
  },
  withoutAccess(wanted, removed) {
    if (removed.account !== wanted.name || wanted.present === false) return wanted;
    if (removed.is === 'deleted') return undefined;
    return removed.is === 'locked' && !wanted.locked ? { ...wanted, locked: true } : wanted;
  },
  async inspect(wanted, machine) {
    const { name, locked, present = true, remove_home = false } = wanted;
    if (!present) return absentUserFinding(name, remove_home, machine);
    const { users, groups } = await machine.accounts();
    const local = users.find((each) => each.name === name);
    const found = local ?? (await directoryAccounts('passwd', name, machine)).users[0];
    if (found === undefined && wanted.create === false) return COMPLIANT;
    const gid = groups.find((group) => group.name === wanted.gid)?.gid ?? wanted.gid;
    const wrong = wrongAttributes({ ...wanted, gid }, found, groups);
    if (found === undefined) return creationFinding(wanted, wrong, machine);
    const range = await uidRangeFinding(wanted, found, machine);
    if (local === undefined) return joinFindings([directoryUserFinding(wanted, wrong), range]);
    return joinFindings([
      locked ? await lockedUserFinding(found, machine) : COMPLIANT,
      attributesFinding(name, wrong),
      range,
      wanted.create_home
        ? await homeFinding(changedUser(found, { ...wanted, gid }), machine.files)
        : COMPLIANT,
      locked === false ? await lockFinding(name, false, machine.files) : COMPLIANT,
    ]);
  },
});

async function uidRangeFinding(
  { name, system, uid }: DesiredUser,
  found: UserAccount,
  { files }: MachineView,
): Promise<Finding> {
  if (!system || uid !== undefined) return COMPLIANT;
  return systemIdFinding(`user ${name}`, 'UID', found.uid, files);
}

function changedUser(found: UserAccount, { uid, gid, home_dir }: DesiredUser): UserAccount {
  return {
    ...found,
    uid: uid ?? found.uid,
    gid: typeof gid === 'number' ? gid : found.gid,
    home: home_dir ?? found.home,
  };
}

type Attribute = readonly [option: string, what: string, expected: unknown, found: unknown];

function wrongAttributes(
  wanted: DesiredUser,
  found: UserAccount | undefined,
  groups: readonly GroupAccount[],
): Attribute[] {
  const current = groups
    .filter(({ members }) => members.includes(wanted.name))
    .map(({ name }) => name);
  const listed = wanted.groups?.map(
    (each) => groups.find(({ gid }) => String(gid) === each)?.name ?? each,
  );
  // Membership of the primary group is implicit, and useradd creates the user's own group.
  const gid = wanted.gid ?? found?.gid;
  const primary = gid === undefined ? wanted.name : groups.find((each) => each.gid === gid)?.name;
  const text = (names: readonly string[]): string =>
    [...new Set(names)]
      .filter((name) => name !== primary)
      .sort()
      .join();
  const attributes: Attribute[] = [
    ['--uid', 'uid', wanted.uid, found?.uid],
    ['--gid', 'gid', wanted.gid, found?.gid],
    ['--comment', 'display name', wanted.display_name, found?.displayName],
    [found ? '--home' : '--home-dir', 'home', wanted.home_dir, found?.home],
    ['--shell', 'shell', wanted.shell, found?.shell],
    [
      '--groups',
      'groups',
      listed && text(wanted.append ? [...current, ...listed] : listed),
      text(current),
    ],
  ];
  return attributes.filter(([, , expected, has]) => expected !== undefined && expected !== has);
}

function optionsOf(attributes: readonly Attribute[]): string[] {
  return attributes.flatMap(([option, , expected]) => [option, String(expected)]);
}

async function creationFinding(
  wanted: DesiredUser,
  attributes: readonly Attribute[],
  machine: MachineView,
): Promise<Finding> {
  const { name, locked, home_dir, create_home, system } = wanted;
  // Elsewhere, the home is usually a service's directory, which a package or another rule creates.
  const isUsual = !system && (home_dir?.startsWith('/home/') ?? true);
  const createsHome = create_home ?? (isUsual && !(await isHomeReserved(name, home_dir, machine)));
  const options = [
    ...(system ? ['--system'] : []),
    ...optionsOf(attributes),
    ...(await ownGroupOptions(wanted, machine)),
    ...(createsHome ? ['--create-home'] : []),
    ...(create_home === false ? ['--no-create-home'] : []),
    ...(locked ? EXPIRE : []),
    ...(!locked && (await isAlpine(machine.files)) ? NO_PASSWORD : []),
  ];
  return {
    differences: [{ what: `user ${name}`, expected: 'a user', found: 'nothing' }],
    changes: [userCommand(name, ['useradd', ...options, '--', name])],
  };
}

/** useradd fails if it would create the user's own group, and a group has that name. */
async function ownGroupOptions(
  { name, uid, gid, groups, system }: DesiredUser,
  machine: MachineView,
): Promise<string[]> {
  if (gid !== undefined) return [];
  const existing =
    (await machine.accounts()).groups.find((each) => each.name === name) ??
    (await directoryAccounts('group', name, machine)).groups[0];
  if (existing === undefined) return [];
  const { text } = await readLinked('/etc/login.defs', machine.files);
  if (/^[ \t]*USERGROUPS_ENAB[ \t]+no\b/im.test(text)) return [];
  // A system group such as admin or docker grants privileges that the rule does not ask for.
  const isOwn = existing.gid >= FIRST_REGULAR_GID || existing.gid === uid || groups?.includes(name);
  return isOwn || system ? ['--gid', name] : ['--no-user-group'];
}

function directoryUserFinding({ name, locked }: DesiredUser, wrong: readonly Attribute[]): Finding {
  const lock = {
    what: `account of user ${name}`,
    expected: 'locked',
    found: 'not a local account',
  };
  return directoryFinding([
    ...(locked ? [lock] : []),
    ...attributesFinding(name, wrong).differences,
  ]);
}

function attributesFinding(name: string, wrong: readonly Attribute[]): Finding {
  if (wrong.length === 0) return COMPLIANT;
  return {
    differences: wrong.map(([, what, expected, found]) => ({
      what: `${what} of user ${name}`,
      expected: String(expected) || 'none',
      found: String(found) || 'none',
    })),
    changes: [userCommand(name, ['usermod', ...optionsOf(wrong), '--', name])],
  };
}

/** Membership of the primary group is implicit, and a number may be any listed name. */
function groupClaims({ name, gid, groups, append }: DesiredUser): Claim[] {
  if (groups === undefined || groups.some((group) => /^\d+$/.test(group))) return [];
  const own = groups.filter((group) => group !== (gid ?? name));
  const edit = (list: string): string =>
    [...new Set([...(append ? list.split(',') : []), ...own])].filter(Boolean).sort().join();
  return [{ object: `user ${name}`, property: 'groups', edit }];
}

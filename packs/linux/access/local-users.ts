import { DAY_MS } from '@/common/base/duration';
import { grouped } from '@/common/base/grouped';
import type { HostAccount } from '@/common/fleet/host-account';
import type { TrackedFiles } from '../privileges/tracked-files';
import { certain, type Finding, type Unknown, unknown } from './finding';

export interface LocalUser
  extends Pick<HostAccount, 'name' | 'uid' | 'shell' | 'groups' | 'password' | 'isExpired'> {
  readonly home: string;
  /** The primary group first. */
  readonly gids: readonly number[];
  /** Its primary group has no other member. */
  readonly hasPrivateGroup: boolean;
  /** Its line in /etc/passwd. */
  readonly source: string;
  /** Its password starts with `!`. Without PAM, sshd then denies keys as well. */
  readonly isMarkedLocked: boolean;
  /** Whether some password matches its hash. */
  readonly hasPassword: Finding;
  /** Whether it is before the account's expiry date. */
  readonly isActive: Finding;
  /** `no` after the password's inactive period, and unknown while it must be changed. */
  readonly isPasswordCurrent: Finding;
  /** Set if programs may see another identity or other groups than these. */
  readonly doubt: Unknown | undefined;
}

interface Row {
  readonly source: string;
  readonly fields: readonly string[];
}

/** The formats of crypt(5) that current distributions verify. */
const HASH =
  /^\$(?:g?y|7|5)\$[^:]+\$[./\w]{43}$|^\$6\$[^:]*\$[./\w]{86}$|^\$1\$[^:$]*\$[./\w]{22}$|^\$2[aby]\$\d\d\$[./\w]{53}$/;
const ID = /^\d{1,10}$/;

/** The users of passwd(5), with their groups and password status. No hash leaves this function. */
export function localUsers(files: TrackedFiles, wallMs: number): LocalUser[] {
  const groups = rowsOf(files, '/etc/group').filter(({ fields }) => ID.test(fields[2] ?? ''));
  const byGid = grouped(groups, ({ fields }) => Number(fields[2]));
  const byName = grouped(groups, nameOf);
  const memberships = grouped(
    groups.flatMap(({ fields: [, , gid, members = ''] }) =>
      members.split(',').map((member) => ({ member: member.trimStart(), gid: Number(gid) })),
    ),
    ({ member }) => member,
  );
  const shadow = grouped(rowsOf(files, '/etc/shadow'), nameOf);
  const passwd = rowsOf(files, '/etc/passwd').filter(({ fields }) => ID.test(fields[2] ?? ''));
  const byUid = grouped(passwd, ({ fields }) => Number(fields[2]));
  const byPrimaryGid = grouped(passwd, ({ fields }) => Number(fields[3]));
  // The first line of a name applies.
  const rows = [...grouped(passwd, nameOf).values()].flatMap((same) => same.slice(0, 1));
  return rows.map((row) => {
    const [name = '', , uid, gid, , home = '', shell = ''] = row.fields;
    const gids = [
      ...new Set([Number(gid), ...(memberships.get(name) ?? []).map((one) => one.gid)]),
    ];
    const own = gids.flatMap((each) => byGid.get(each) ?? []);
    const ambiguous = own.find(
      (group) =>
        byGid.get(Number(group.fields[2]))?.[0] !== group ||
        byName.get(nameOf(group))?.length !== 1,
    );
    const groupDoubt = ambiguous && unknown(ambiguous.source, 'two groups share this name or ID');
    return {
      ...{ name, uid: Number(uid), gids, home, shell: shell || '/bin/sh', source: row.source },
      hasPrivateGroup:
        byPrimaryGid.get(Number(gid))?.length === 1 &&
        byGid.get(Number(gid))?.[0]?.fields[3] === '',
      groups: [...new Set(own.map(nameOf))],
      ...passwordOf(row, shadow.get(name)?.[0], Math.floor(wallMs / DAY_MS)),
      doubt: identityDoubt(row, byUid.get(Number(uid))?.[0]) ?? groupDoubt,
    };
  });
}

function identityDoubt(row: Row, firstOfUid: Row | undefined): Unknown | undefined {
  const { source, fields } = row;
  if (fields.length !== 7 || !ID.test(fields[3] ?? '')) return unknown(source, 'invalid entry');
  const isAlias = firstOfUid !== row && Number(fields[2]) !== 0;
  return isAlias ? unknown(source, 'another account has the same UID') : undefined;
}

type Password = Pick<
  LocalUser,
  'password' | 'isMarkedLocked' | 'isExpired' | 'hasPassword' | 'isActive' | 'isPasswordCurrent'
>;

/** @param today in days since 1970, as shadow(5) counts */
function passwordOf(passwd: Row, shadow: Row | undefined, today: number): Password {
  const isShadowed = passwd.fields[1] === 'x';
  const hash = (isShadowed ? shadow : passwd)?.fields[1];
  const { source } = (isShadowed && shadow) || passwd;
  const doubt = shadowDoubt(passwd, shadow);
  const expiry = daysOf(shadow, 7);
  return {
    password: passwordStatus(hash),
    isMarkedLocked: hash?.startsWith('!') === true,
    isExpired: expiry > 0 && expiry <= today,
    hasPassword: doubt ?? verifies(hash ?? '', source),
    isActive: doubt ?? activity(expiry, today, source),
    isPasswordCurrent: doubt ?? ageing(shadow, today),
  };
}

function shadowDoubt(passwd: Row, shadow: Row | undefined): Unknown | undefined {
  const isShadowed = passwd.fields[1] === 'x';
  if (shadow === undefined)
    return isShadowed ? unknown(passwd.source, 'the account is not in /etc/shadow') : undefined;
  if (!isShadowed) return unknown(passwd.source, 'the password field overrides /etc/shadow');
  const isValid = /^(?:\d{0,9}:){6}\d*$/.test(shadow.fields.slice(2).join(':'));
  return isValid ? undefined : unknown(shadow.source, 'invalid entry');
}

function verifies(hash: string, source: string): Finding {
  if (/^[!*]/.test(hash)) return 'no';
  if (HASH.test(hash)) return 'yes';
  return unknown(source, hash === '' ? 'the password is empty' : 'unknown password hash format');
}

/** Programs disagree about an expiry date of 0, and about the day itself. */
function activity(expiry: number, today: number, source: string): Finding {
  if (expiry === 0) return unknown(source, 'the expiry date 0 is ambiguous');
  return expiry === today
    ? unknown(source, 'the account expires today')
    : certain(!(expiry < today));
}

function ageing(shadow: Row | undefined, today: number): Finding {
  if (shadow === undefined) return 'yes';
  const mustChange = unknown(shadow.source, 'the password has expired and must be changed');
  const [changed, maximum] = [daysOf(shadow, 2), daysOf(shadow, 4)];
  if (changed === 0) return mustChange;
  // Without the date of the last change, some versions count from 1970.
  if (Number.isNaN(changed)) return maximum <= today + 1 ? mustChange : 'yes';
  if (today > changed + maximum + daysOf(shadow, 6)) return 'no';
  return today >= changed + maximum ? mustChange : 'yes';
}

/** NaN for an empty field, so that every comparison is false. */
function daysOf(shadow: Row | undefined, field: number): number {
  return Number(shadow?.fields[field] || Number.NaN);
}

/** As `passwd -S` reports it. */
function passwordStatus(hash: string | undefined): LocalUser['password'] {
  if (hash === undefined) return 'unknown';
  if (hash === '') return 'empty';
  return /^[!*]/.test(hash) ? 'locked' : 'set';
}

function nameOf({ fields }: Row): string {
  return fields[0] ?? '';
}

function rowsOf(files: TrackedFiles, path: string): Row[] {
  return files
    .text(path)
    .split('\n')
    .flatMap((line, at) =>
      /^\s*[^\s#+:-]/.test(line)
        ? { source: `${path}:${at + 1}`, fields: line.trimStart().split(':') }
        : [],
    );
}

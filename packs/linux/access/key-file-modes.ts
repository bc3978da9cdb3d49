import { posix } from 'node:path';
import type { AccessSources } from './access-sources';
import { allOf, anyOf, certain, type Finding, not, unknown } from './finding';
import type { KeyFile } from './key-files';
import type { LocalUser } from './local-users';
import type { SshdSettings } from './sshd-settings';

const [READ, SEARCH] = [4, 1];

/** Whether sshd reads a key file: it opens it as the user, and applies StrictModes. */
export function isKeyFileRead(
  sources: AccessSources,
  user: LocalUser,
  { written, path, isFromWildcard }: KeyFile,
  sshd: SshdSettings,
): Finding {
  const directories = [...new Set([...parentsOf(written), ...parentsOf(path)])];
  const home = sources.paths.resolve(user.home);
  const parents = parentsOf(path);
  const checked = parents.slice(0, parents.indexOf(home ?? '') + 1 || undefined);
  return allOf([
    permits(sources, user, path, READ),
    ...directories.map((directory) => permits(sources, user, directory, SEARCH)),
    anyOf([
      not(sshd.is('strictmodes', /^yes$/)),
      allOf([path, ...checked].map((each) => isStrict(sources, user, each))),
    ]),
    isFromWildcard ? expandsWildcards(sources, user, written, sshd) : 'yes',
  ]);
}

/** SshdAuthPath and wildcards both came with OpenSSH 10. */
function expandsWildcards(
  sources: AccessSources,
  user: LocalUser,
  written: string,
  sshd: SshdSettings,
): Finding {
  const isListable = parentsOf(written).every(
    (each) => permits(sources, user, each, READ) === 'yes',
  );
  if (isListable && sshd.is('sshdauthpath', /./) === 'yes') return 'yes';
  return sshd.doubt('authorizedkeysfile', 'sshd may not expand this wildcard');
}

/** From the nearest to the root. */
function parentsOf(path: string): string[] {
  return path === '/' ? [] : [posix.dirname(path), ...parentsOf(posix.dirname(path))];
}

function permits({ files }: AccessSources, user: LocalUser, path: string, bit: number): Finding {
  const found = files.permissions(path);
  if (found === undefined) return unknown(path, 'cannot be examined');
  if (user.uid === 0) return 'yes';
  const [byOwner, byGroup, byOthers] = [6, 3, 0].map(
    (shift) => ((found.mode >> shift) & bit) !== 0,
  );
  if (found.uid === user.uid) return certain(byOwner === true);
  if (user.gids.includes(found.gid)) return certain(byGroup === true);
  // With an access control list, the group's bits are its upper limit.
  return byGroup && !byOthers
    ? unknown(path, 'only its group has access')
    : certain(byOthers === true);
}

function isStrict({ files, users }: AccessSources, user: LocalUser, path: string): Finding {
  const found = files.permissions(path);
  if (found === undefined) return unknown(path, 'cannot be examined');
  const { uid, gid, mode } = found;
  if ((uid !== 0 && uid !== user.uid) || mode & 0o002) return 'no';
  if ((mode & 0o020) === 0) return 'yes';
  // Debian's sshd accepts a group whose only member is the user.
  const isPrivate = uid === user.uid && gid === user.gids[0] && user.hasPrivateGroup;
  if (isPrivate && files.permissions('/etc/debian_version') !== undefined) return 'yes';
  const isShared =
    !isPrivate &&
    users.some((each) => each.uid !== user.uid && each.uid !== uid && each.gids.includes(gid));
  return isShared ? 'no' : unknown(path, 'it is writable by its group');
}

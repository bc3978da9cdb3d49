import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import type { Host } from '@/agent/collectors/host';
import { PRIVATE_MOUNT } from '@/agent/collectors/security-policy';
import { LISTING_BYTES_MAX } from '@/agent/collectors/service/program-output';
import { parseSudoListing, type SudoListing } from '@/agent/collectors/service/sudo-listing';
import { grouped } from '@/common/base/grouped';
import { perHost } from '../per-host';
import type { SudoersLine } from '../privileges/sudoers-lines';
import type { TrackedFiles } from '../privileges/tracked-files';
import { type Unknown, unknown } from './finding';
import type { LocalUser } from './local-users';

/** What sudo listed for `asked`, which also holds for all accounts that sudoers treats alike. */
export type SudoAnswer = (SudoListing & { readonly asked: string }) | Unknown;

export interface SudoQuery {
  readonly program: string;
  readonly lines: readonly SudoersLine[];
  readonly users: readonly LocalUser[];
  readonly signal: AbortSignal;
}

/** The limit of sudo processes in one scan. Later scans ask about the other accounts. */
const QUERIES_MAX = 100;
const TIMEOUT_MS = 10_000;
const SEPARATOR = '\n@@ exit ';

/**
 * sudo resolves the host name, and logs and mails a failure to do so or an error in sudoers. It
 * therefore runs without a network, log, mailer or resolver daemon, and PAM admits root unseen.
 * Arguments: sudo, the paths to hide, `--`, the accounts.
 */
const SCRIPT = `${PRIVATE_MOUNT}
sudo=$1; shift
for path in /run/nscd /run/systemd/resolve /run/avahi-daemon /run/dbus /etc/pam.d; do
  [ ! -d "$path" ] || mount -n -t tmpfs -o mode=755 none "$path" || exit
done
[ ! -d /etc/pam.d ] ||
  printf '%s required pam_permit.so\\n' auth account session | tee /etc/pam.d/other >/etc/pam.d/sudo
while [ "$1" != -- ]; do
  if [ -e "$1" ]; then mount -n --bind /dev/null "$1" || exit
  elif [ "\${1#/dev/}" = "$1" ] && [ -d "\${1%/*}" ]; then mount -n -o bind,ro "\${1%/*}" "\${1%/*}" || exit
  fi
  shift
done
shift
for user; do "$sudo" -n -l -l -U "$user" 2>&1; printf '${SEPARATOR.replace('\n', '\\n')}%s\\n' $?; done`;

const cache = perHost<{ inputs?: string; answers: Map<string, SudoAnswer> }>(() => ({
  answers: new Map(),
}));

/** Asks `sudo -l` once for each kind of account, and again only when an input has changed. */
export async function askSudo(
  host: Host,
  files: TrackedFiles,
  query: SudoQuery,
): Promise<{ answerOf(user: LocalUser): SudoAnswer; readonly isPartial: boolean }> {
  const { program, lines, users } = query;
  const text = [...lines.map((line) => line.text), files.text('/etc/netgroup')].join('\n');
  // sudo ignores a file or an included directory that others can write.
  const included = lines
    .flatMap(({ path }) => [path, posix.dirname(path)])
    .filter((path) => path !== '/etc');
  const paths = [program, '/etc/nsswitch.conf', '/etc/sudo.conf', ...included];
  const changes = [...new Set(paths)].map((path) => {
    files.track(path);
    return host.changedMs?.(path);
  });
  const inputs = createHash('sha256').update(`${host.hostname} ${changes} ${text}`).digest('hex');
  const kindOf = kindsIn(text);
  const state = cache(host);
  const known = state.inputs === inputs ? state.answers : undefined;
  const answers = new Map<string, SudoAnswer>();
  const open: LocalUser[] = [];
  for (const [kind, same] of grouped(users, kindOf)) {
    const answer = known?.get(kind);
    // A failure is retried at the next scan.
    if (answer === undefined || 'cause' in answer) open.push(...same.slice(0, 1));
    else answers.set(kind, answer);
  }
  const asked = open.slice(0, QUERIES_MAX);
  const listed = asked.length === 0 ? [] : await list(host, { ...query, users: asked });
  for (const [at, user] of asked.entries())
    answers.set(kindOf(user), listed[at] ?? noAnswer('no output'));
  Object.assign(state, { inputs, answers });
  const failure = listed.find((each) => 'cause' in each);
  return {
    answerOf: (user) => answers.get(kindOf(user)) ?? failure ?? noAnswer('not asked yet'),
    isPartial: open.length > asked.length && listed.some((each) => !('cause' in each)),
  };
}

/**
 * Rules can distinguish two accounts only by a name or ID that occurs in their text. This needs no
 * grammar: an accidental occurrence only costs a query.
 */
function kindsIn(text: string): (user: LocalUser) => string {
  const plain = text
    .replace(/\\x([\da-f]{2})/gi, (_, code: string) =>
      String.fromCharCode(Number.parseInt(code, 16)),
    )
    .replaceAll('\\', '')
    .toLowerCase();
  const words = new Set(plain.match(/[\w.-]+/g)?.map((word) => word.replace(/^0+(?=\d+$)/, '')));
  const mayOccur = (name: string | number): boolean =>
    words.has(String(name).toLowerCase()) || /[^\w.-]|^0\d/.test(String(name));
  return ({ name, uid, groups, gids }) =>
    JSON.stringify([[name, uid], groups, gids].map((names) => names.filter(mayOccur).sort()));
}

async function list(
  host: Host,
  { program, lines, users, signal }: SudoQuery,
): Promise<SudoAnswer[]> {
  const written = lines.flatMap(({ text }) =>
    [...text.matchAll(/\b(?:logfile|mailerpath)\s*=\s*"?(\/[^\s",]+)/g)].map(
      ([, path = '']) => path,
    ),
  );
  const hidden = [
    ...['/dev/log', '/usr/sbin/sendmail'].filter((path) => host.exists(path)),
    ...written,
  ];
  const names = users.map(({ name }) => name);
  const exit = await host.run(
    ['unshare', '--mount', '--net', 'sh', '-c', SCRIPT, 'sh', program, ...hidden, '--', ...names],
    // In the service's sandbox, sudo cannot change its user ID to read sudoers.
    { timeoutMs: TIMEOUT_MS, signal, outputBytesMax: LISTING_BYTES_MAX, isPrivileged: true },
  );
  if (exit.is === 'failed') return names.map(() => noAnswer(exit.reason));
  const parts = exit.stdout.split(new RegExp(`${SEPARATOR}(\\d+)\n`));
  return names.map((asked, at) => {
    const [output = '', code] = parts.slice(2 * at);
    const listing = code === undefined ? undefined : parseSudoListing(output);
    if (listing !== undefined && (code === '0' || listing.commands.length === 0))
      return { ...listing, asked };
    // Other lines may quote sudoers, whose command arguments can hold secrets.
    const errors = `${output}\n${exit.stderr}`.match(/^(?:sudo(?:-rs)?|unshare|mount): .*/gm) ?? [];
    const error = errors.find((each) => !each.includes('unable to resolve host'));
    return noAnswer(error ?? 'unknown output');
  });
}

function noAnswer(reason: string): Unknown {
  return unknown('sudo -l', reason);
}

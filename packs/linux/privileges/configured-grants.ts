import { posix } from 'node:path';
import { fingerprintOf } from '@/agent/collectors/service/authorized-key';
import { readSshdConfig } from '@/agent/collectors/service/sshd-config';
import { Accounts, granteeText } from './accounts';
import type { Grant } from './grant';
import { sudoGrants } from './sudo-grants';
import type { TrackedFiles } from './tracked-files';

/** Their members can become root, or read every password hash. */
const GROUPS = [
  ...['root', 'sudo', 'wheel', 'admin', 'docker', 'lxd', 'incus-admin', 'libvirt'],
  ...['disk', 'shadow'],
];
const POLKIT_RULES = ['/etc', '/run', '/usr/local/share', '/usr/share'].map(
  (prefix) => `${prefix}/polkit-1/rules.d`,
);
const POLKIT_AUTHORITIES = ['/etc/polkit-1/localauthority', '/var/lib/polkit-1/localauthority'];
const POLKIT_GRANT = /Result\.YES|["']yes["']|addAdminRule|^\s*(?:Result\w+\s*=\s*yes|AdminIdent)/m;

/** The grants of sudo, doas, groups, polkit and root's SSH keys. */
export async function configuredGrants(files: TrackedFiles, hostname: string): Promise<Grant[]> {
  const accounts = new Accounts(files);
  const byRules = [...sudoGrants(files, accounts, hostname), ...doasGrants(files, accounts)];
  return [
    ...byRules,
    ...groupGrants(accounts),
    ...polkitGrants(files),
    ...(await rootKeys(files, accounts.rootHome)),
  ];
}

/** A rule that names the group describes the membership better. */
function groupGrants(accounts: Accounts): Grant[] {
  return GROUPS.flatMap((group) =>
    accounts.members(group).map(({ name }) => ({
      kind: 'group',
      subject: name,
      identity: group,
      text:
        /^(?:sudo|wheel|admin)$/.test(group) && accounts.resolvedGroups.has(group)
          ? ''
          : `${name} is in the group ${group}`,
      source: '/etc/group',
    })),
  );
}

/** See doas.conf(5). */
function doasGrants(files: TrackedFiles, accounts: Accounts): Grant[] {
  const paths = ['/etc/doas.conf', '/usr/local/etc/doas.conf', ...files.paths('/etc/doas.d')];
  return paths
    .filter((path) => path.endsWith('.conf'))
    .flatMap((source) =>
      files
        .text(source)
        .replace(/#.*|\\\n|setenv\s*\{[^}]*\}|"/g, ' ')
        .split('\n')
        .flatMap((line) => doasRule(line.trim().replace(/\s+/g, ' '), accounts))
        .map((grant) => ({ ...grant, kind: 'doas', source })),
    );
}

function doasRule(line: string, accounts: Accounts): Omit<Grant, 'kind' | 'source'>[] {
  const [, options = '', who, target = 'root', command] =
    /^permit((?: (?:nopass|nolog|persist|keepenv))*) (\S+)(?: as (\S+))?(?: cmd (.+))?$/.exec(
      line,
    ) ?? [];
  if (who === undefined) return [];
  const suffix = options.includes('nopass') ? ', without a password' : '';
  const what = command?.split(' ', 1)[0] ?? 'any command';
  return accounts.resolve(who.replace(/^:/, '%').replace(/\b(?=\d+$)/, '#')).map((grantee) => ({
    subject: grantee.name,
    identity: `${target} ${command}${suffix}`,
    text: `${granteeText(grantee)} may run ${what} as ${target} with doas${suffix}`,
  }));
}

/** Rules are programs, so a file that can authorize something counts as a whole. */
function polkitGrants(files: TrackedFiles): Grant[] {
  return [
    ...POLKIT_RULES,
    ...POLKIT_AUTHORITIES.flatMap((directory) => files.paths(directory)),
    '/etc/polkit-1/localauthority.conf.d',
  ]
    .flatMap((directory) => files.paths(directory))
    .filter((path) => /\.(?:rules|pkla|conf)$/.test(path))
    .flatMap((source) => {
      const code = files.text(source).replace(/^\s*(?:\/\/|#).*/gm, '');
      if (!POLKIT_GRANT.test(code)) return [];
      return {
        kind: 'polkit',
        subject: posix.basename(source),
        identity: code.replace(/\s+/g, ''),
        text: 'a polkit rule authorizes privileged actions',
        source,
        mayBePackaged: true,
      };
    });
}

/** See AUTHORIZED_KEYS FILE FORMAT in sshd(8). */
async function rootKeys(files: TrackedFiles, home: string): Promise<Grant[]> {
  const { settings } = await readSshdConfig({
    read: async (path) => ({ path, text: files.text(path) }),
    names: async (directory) => files.paths(directory).map((path) => posix.basename(path)),
  });
  const configured = settings
    .filter(({ keyword }) => keyword === 'authorizedkeysfile')
    .flatMap(({ values }) => values);
  const tokens: Readonly<Record<string, string>> = { h: home, u: 'root', U: '0', '%': '%' };
  const paths = ['.ssh/authorized_keys', '.ssh/authorized_keys2', ...configured].map((path) =>
    posix.resolve(
      home,
      path.replace(/%(.)/g, (whole, letter: string) => tokens[letter] ?? whole),
    ),
  );
  return [...new Set(paths)].flatMap((source) =>
    [...files.text(source).matchAll(KEY_LINE)].map(([, options = '', key = '', comment = '']) => {
      const label = comment.trim() === '' ? '' : ` (${comment.trim().slice(0, 60)})`;
      return {
        kind: 'ssh-key',
        subject: 'root',
        identity: `${options.trim()} ${key}`,
        text: `the SSH key ${fingerprintOf(key)}${label} may log in as root`,
        source,
      };
    }),
  );
}

const KEY_LINE =
  /^[ \t]*([^\s#](?:"(?:\\.|[^"\\\n])*"|[^\s"])*[ \t]+)??(?:ssh|ecdsa|sk|rsa|webauthn)-\S+[ \t]+([\w+/=]{32,})(.*)/gm;

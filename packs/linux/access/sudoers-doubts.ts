import type { SudoersLine } from '../privileges/sudoers-lines';
import type { TrackedFiles } from '../privileges/tracked-files';
import { configLines } from './config-lines';
import { type Unknown, unknown } from './finding';
import type { NameServices } from './name-services';

/** A Defaults setting that may prevent a listed command from running. */
export interface DoubtfulDefault extends Unknown {
  readonly name: string;
}

/** The settings of sudoers(5) that change neither who may run a command nor which password it needs. */
const HARMLESS = new RegExp(
  `^(?:${String.raw`env_\w+ mail\w+ syslog\w* log_(?:allowed|denied|exit_status|format|host|year|input|output)
    logfile loglinelen lecture\w* passprompt\w* timestamp\w+ tty_tickets badpass_message authfail_message
    passwd_timeout insults pwfeedback visiblepw secure_path use_pty umask\w* editor sudoedit_\w+ setenv
    always_set_home set_home set_logname set_utmp preserve_groups shell_noargs path_info ignore_dot
    listpw verifypw fqdn match_group_by_gid always_query_group_plugin case_insensitive_\w+ admin_flag
    closefrom\w* iolog_\w+ compress_io maxseq pam_session pam_setcred pam_silent exempt_group
    runas_check_shell runas_allow_unknown_id rlimit_core use_netgroups`
    .split(/\s+/)
    .join('|')})$`,
);
const HARMLESS_VALUE =
  /^(?:!\s*(?:requiretty|rootpw|targetpw|runaspw|noexec|authenticate)|passwd_tries\s*=\s*"?[1-9]\d*"?)$/;
const DEFAULTS = /^Defaults(?:[:@!>]\s*(?:\\.|"[^"]*"|\s*,\s*|[^\s,])+)?\s+(.*)$/;

export function doubtfulDefaults(lines: readonly SudoersLine[]): DoubtfulDefault[] {
  return lines.flatMap((line) =>
    (DEFAULTS.exec(line.text)?.[1]?.match(/(?:\\.|"[^"]*"|[^,])+/g) ?? []).flatMap((setting) => {
      const name = /\w+/.exec(setting)?.[0] ?? '';
      if (HARMLESS.test(name) || HARMLESS_VALUE.test(setting.trim())) return [];
      return { name, ...unknown(sourceOf(line), `Defaults ${name} is not evaluated`) };
    }),
  );
}

export function sourceOf({ path, line }: Pick<SudoersLine, 'path' | 'line'>): string {
  return `${path}:${line}`;
}

/** Why the listing may differ from what sudo decides, for any account. */
export function policyDoubt(
  files: TrackedFiles,
  lines: readonly SudoersLine[],
  services: NameServices,
): Unknown | undefined {
  const plugin = configLines(files, '/etc/sudo.conf').find(
    ({ text }) =>
      !/^(?:Plugin\s+sudoers_\w+\s+sudoers\.so|(?:Path|Debug)\s.*|Set\s+(?!group_source|max_groups).*)$/.test(
        text,
      ),
  );
  if (plugin !== undefined) return unknown(plugin.source, 'this setting is not evaluated');
  const external = lines.find(({ text }) => /^Defaults.*[\s,]group_plugin\b/.test(text));
  if (external !== undefined) return unknown(sourceOf(external), 'groups come from a plugin');
  // pam_group adds groups to a session, where `sudo -l -U` does not see them.
  const [granted] = configLines(files, '/etc/security/group.conf');
  if (granted !== undefined) return unknown(granted.source, 'pam_group rules are not evaluated');
  const netgroup = lines.find(({ text }) => NETGROUP.test(text));
  // Only users in /etc/netgroup are matched without a network.
  const isLocal =
    services.netgroups === undefined && !/\(\s*[^\s,-]/.test(files.text('/etc/netgroup'));
  if (netgroup !== undefined && !isLocal)
    return unknown(sourceOf(netgroup), 'the netgroup may have members that are not known');
  return services.sudoers;
}

const NETGROUP = /^(?:Defaults[:@>]|\w+_Alias\s[^/]*?|[^=]*?)(?<![^\s,!=:@>"])\+[\w"]/;

/**
 * Whether a host list means the same without a network: it has no address, and no name or pattern
 * that could match the fully qualified name from DNS.
 */
export function isLocalHostList(hosts: readonly string[], hostname: string): boolean {
  const short = (name: string): string => name.toLowerCase().split('.', 1).join();
  return hosts.every((entry) => {
    const name = entry.replace(/^!/, '');
    if (/^[\d.]+$|[/:]/.test(name)) return false;
    return !name.includes('.') || (/^[\w.-]+$/.test(name) && short(name) !== short(hostname));
  });
}

/** Rules that sudo-rs lists wrongly for another user. */
export function sudoRsDoubt(lines: readonly SudoersLine[]): Unknown | undefined {
  // It prints the name of whoever asks, root, for an empty list of target users.
  const ownUser = lines.find(({ text }) => /[=,]\s*\(\s*[:)]/.test(text));
  if (ownUser !== undefined) return unknown(sourceOf(ownUser), 'sudo-rs does not list this target');
  // Before 0.2.6, it lists no rights for anyone unless root has some.
  const hasRoot = lines.some(({ text }) => /^root\s+ALL\s*=/.test(text));
  return hasRoot ? undefined : unknown('/etc/sudoers', 'sudo-rs needs a rule for root');
}

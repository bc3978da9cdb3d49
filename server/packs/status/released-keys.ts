// What agents of version 0.3.0 accept. Never extend these lists: any other key is newer.

export const RULE_FILE_KEYS = 'enabled if interval mode rule rules summary';
export const RULE_KEYS = 'environments if name parameters post_commands title type variables why';
export const GENERATOR_KEYS =
  'check command enabled group if if_partial_missing interval match mode owner partial_end partial_start path permissions summary template';
export const PARAMETER_KEYS =
  'bound_to choices default help max min multiline options program referenced_by secret type unit';
export const RELEASED_PARAMETER_TYPES = 'bool float int string strings';

export const RULE_TYPE_ALIASES: Readonly<Record<string, string>> = {
  'package-install': 'package',
  'system-user': 'user',
};

export const RULE_TYPE_KEYS: ReadonlyMap<string, string> = new Map([
  ['archive', 'creates directory file'],
  ['authorized-keys', 'exclusive keys user'],
  ['auto-logout', 'after'],
  ['command', 'creates present run'],
  ['cron-job', 'command name present schedule user'],
  ['directory', 'directory group owner permissions'],
  ['file-block', 'block end file group owner permissions start'],
  ['file-content', 'content file group owner permissions'],
  ['file-integrity', 'baseline files'],
  ['file-line', 'file group line match owner permissions present'],
  ['file-rights', 'file group owner permissions'],
  ['firewall-rule', 'chain family first present rule table'],
  ['get-url', 'dest_directory file group md5 owner permissions sha1 sha256 url'],
  ['git-checkout', 'commit directory url'],
  ['group', 'gid name'],
  ['hosts-entry', 'address file names present'],
  ['kernel-module', 'loaded module'],
  ['login-banner', 'text'],
  ['motd', 'text'],
  ['mount', 'device mount_point options present type'],
  ['nfs-export', 'clients directory present'],
  ['nfs-mount', 'directory mount_point options present server'],
  ['package', 'at_least installed packages'],
  ['registry', 'dword key present string value_name'],
  ['repository', 'components key name suite url'],
  ['resolver', 'options search servers'],
  ['route', 'device present to via'],
  ['service', 'enabled running service'],
  ['sshd', 'refused settings'],
  ['sudoers', 'entry name present'],
  ['symlink', 'link target'],
  ['sysctl', 'kept key value'],
  ['systemd-timer', 'command name on_calendar present user'],
  ['user', 'display_name gid home_dir name shell uid'],
]);

/** The keys of rule types that version 0.4.0 added. */
export const RULE_TYPE_KEYS_OF_0_4: ReadonlyMap<string, string> = new Map([
  ['authorized-keys', 'fingerprints present'],
  ['cron-job', 'once_per_zone'],
  ['file-block', 'check'],
  ['file-content', 'check present'],
  ['file-line', 'check'],
  ['package', 'allow_removal version'],
  ['sshd', 'instead'],
  ['symlink', 'present'],
  ['sysctl', 'interfaces persist_changes'],
  ['user', 'append create create_home groups locked present remove_home'],
]);

import type { RequestHeaders } from '../files/http-get';

/** A file's ownership and permissions. Omitted fields are unchanged. */
export interface Permissions {
  /** Such as 0o644. */
  readonly mode?: number;
  readonly uid?: number;
  readonly gid?: number;
}

/** Writes a file's content atomically. */
export interface FileChange {
  readonly is: 'file';
  readonly path: string;
  readonly content: string;
  /** The inspected state, or null if absent. A different state is left alone. */
  readonly was: string | null;
  /** A replaced file keeps the attributes omitted here. */
  readonly rights: Permissions;
  /** The inspected permissions. If set, different ones are left alone. */
  readonly wasRights?: Permissions;
  /**
   * A command that validates the new content, such as `sshd -t`. `{file}` is replaced by its path.
   */
  readonly check?: readonly string[];
  /** The command comes from the rule's author; see `CommandChange`. */
  readonly isFree?: boolean;
}

/** Sets the ownership and permissions of a file or directory. */
export interface PermissionsChange {
  readonly is: 'rights';
  readonly path: string;
  readonly rights: Permissions;
  /** Prevents applying the mode to a substituted file, which 2775 would make setgid. */
  readonly isDirectory?: boolean;
  /** See `FileChange`. */
  readonly wasRights?: Permissions;
  /** An SELinux type to set instead of permissions. A restore does not revert it. */
  readonly label?: string;
}

export interface DirectoryChange {
  readonly is: 'directory';
  readonly path: string;
  readonly rights: Permissions;
}

/** Creates or retargets a symbolic link. */
export interface LinkChange {
  readonly is: 'link';
  readonly path: string;
  readonly target: string;
  /** The previous target; null if absent. */
  readonly was: string | null;
}

/** Removes something that a rule created, if it is unchanged. */
export interface RemoveChange {
  readonly is: 'remove';
  readonly path: string;
  readonly was:
    | { readonly is: 'file'; readonly content: string }
    /** A downloaded file of any size. */
    | { readonly is: 'fetched'; readonly hash: FileHash }
    | { readonly is: 'link'; readonly target: string }
    /** Removed only if empty. */
    | { readonly is: 'directory' };
}

/** Downloads a file atomically and verifies its hash. */
export interface DownloadChange {
  readonly is: 'download';
  readonly path: string;
  /** `file:` for the agent's own copies. */
  readonly url: string;
  /** A file of the host that is copied instead. Its path has no symlinks. */
  readonly source?: string;
  /** See `CommandChange`. */
  readonly goal?: string;
  /** Credentials and other headers. The journal does not store them. */
  readonly headers?: RequestHeaders | undefined;
  /** Absent if only TLS authenticates the content. */
  readonly hash?: FileHash | undefined;
  /** The inspected state, or null if absent. A different state is left alone. */
  readonly was: FileHash | null;
  readonly rights: Permissions;
  /** See `FileChange`. */
  readonly wasRights?: Permissions;
  readonly check?: readonly string[];
  readonly isFree?: boolean;
}

export interface FileHash {
  readonly algorithm: 'sha512' | 'sha256' | 'sha1' | 'md5';
  /** Lower-case hexadecimal. */
  readonly digits: string;
}

/** Extracts an archive into a directory, replacing files with the same names. */
export interface UnpackChange {
  readonly is: 'unpack';
  /** The directory. */
  readonly path: string;
  readonly archive: string;
  /** The UID and GID of the extracted files. Default: the agent's. */
  readonly owner?: Permissions;
  readonly stripComponents?: number;
  /** The entries to install, relative to the directory. Default: all. */
  readonly only?: readonly string[];
}

/** An all-or-nothing change of files under a directory. */
export interface TreeChange {
  readonly is: 'tree';
  /** The directory. */
  readonly path: string;
  /** In this order. */
  readonly parts: readonly FilesChange[];
}

/** Removes a directory with everything in it. There is no backup, so nothing reverts it. */
export interface TreeRemoval {
  readonly is: 'remove-tree';
  readonly path: string;
  /** Of the inspected directory. Another one is left alone. */
  readonly inode: string;
  /** The first names in it, for previews and the journal. */
  readonly entries: readonly string[];
}

/** The placeholder for a command's output directory. */
export const TARGET = '{target}';

/** The user, directory, variables and input of a command. */
export interface CommandContext {
  readonly user?: string | undefined;
  readonly directory?: string | undefined;
  /** Their names, sorted. */
  readonly variables: readonly string[];
  readonly hasInput: boolean;
  /** The values may be secrets. JSON omits a function, so no journal or log can contain them. */
  reveal(): {
    readonly environment: Readonly<Record<string, string>>;
    readonly input: string | undefined;
  };
}

/** A command as the allowlist sees it. */
export interface AuthoredCommand {
  readonly words: readonly string[];
  /** Absent if the rule sets none of it. */
  readonly context?: CommandContext;
}

/** Runs a program to change state that is not just a file. */
export interface CommandChange extends AuthoredCommand {
  readonly is: 'command';
  /** What is changed: `package nginx`, `service ssh`. */
  readonly object: string;
  /** The desired state, if it can change while the rule does not: a branch's commit. */
  readonly goal?: string;
  /** An effect that the command line does not show: `also installs nginx-common`. */
  readonly effect?: string;
  readonly simulation?: PackageSimulation;
  /**
   * The output directory, if the rule chooses it. It must be allowlisted like a file. The program
   * receives it through `TARGET` as an open handle, resolved without symlinks.
   */
  readonly target?: string;
  readonly timeoutMs: number;
  /** Exit codes other than 0 that do not fail the rule. */
  readonly okCodes?: readonly number[] | 'any';
  /** It stops a service that was running, if only for a moment. */
  readonly interrupts?: boolean;
  /** It may restart any service, or stop one for good, as a script or a package can. */
  readonly mayInterrupt?: 'restart' | 'stop';
  /** Other services that it stops: `service b` for `systemctl restart a b`. */
  readonly alsoStops?: readonly string[];
  /** The command comes from the rule's author and must be allowlisted individually. */
  readonly isFree?: boolean;
  /**
   * Activates earlier file changes. Inspection cannot detect it, so it stays pending until it has
   * run, and a run that the previous agent started does not replace it.
   */
  readonly isFollowUp?: boolean;
  /** The rule's probe decides the result, even if the command fails. */
  readonly isProbed?: boolean;
  /** The key of the zone's record, for a command that runs once per zone. */
  readonly zoneRun?: string;
  /** The command that reverts it, if any. */
  readonly back?: readonly string[];
  /** A command that reverts it only after a lockout. */
  readonly lockoutBack?: readonly string[];
  /** The state that it changes. It is reverted only while that is as the command left it. */
  readonly probe?: StateProbe;
  /** What the enforcer read with the probe. A state is absent if it could not be read. */
  readonly states?: { readonly before?: string | undefined; readonly after?: string | undefined };
}

/** The dry run of a package command. It is costly, so an audit never runs it. */
export interface PackageSimulation {
  readonly manager: string;
  readonly words: readonly string[];
  /** The same, without updating the package index. */
  readonly offlineWords: readonly string[];
  /** The packages that the command names. */
  readonly packages: readonly string[];
  readonly removable: readonly string[] | 'any';
}

/**
 * A kernel parameter, a module, a mount point, a Git checkout or a registry value, or whether a
 * service is running or enabled.
 */
export type StateProbe =
  | {
      readonly is: 'sysctl' | 'module' | 'mount' | 'checkout' | 'running' | 'enabled';
      readonly name: string;
    }
  | { readonly is: 'registry'; readonly key: string; readonly name: string };

/**
 * A proposed change, as data. Rules only inspect and propose. Only the enforcer applies changes,
 * and an audit never calls it.
 */
export type Change = KnownChange | UnpackChange;

/** A change whose effects are fully known in advance. */
export type KnownChange = FilesChange | TreeChange | TreeRemoval | CommandChange;

export type FilesChange =
  FileChange | DownloadChange | PermissionsChange | DirectoryChange | LinkChange | RemoveChange;

/** The target of a change, for detecting conflicts between rules. */
export function objectOf(change: Change): string {
  return change.is === 'command' ? change.object : change.path;
}

/** What counts towards a remediation loop. Following a new commit or source is not one. */
export function loopObjectOf(change: Change): string {
  const goal = 'goal' in change ? change.goal : undefined;
  return goal === undefined ? objectOf(change) : `${objectOf(change)} (${goal})`;
}

/** Whether a restore reverts it. Directories and the effects of programs stay. */
export function writesFile({ is }: Change): boolean {
  return is !== 'command' && is !== 'directory' && is !== 'remove-tree';
}

/** Whether the changes only correct SELinux labels, which no service has to reload. */
export function onlySetLabels(changes: readonly Change[]): boolean {
  return changes.length > 0 && changes.every((change) => 'label' in change);
}

/** The services that a change stops, if only for a moment. */
export function interruptedBy(change: Change): readonly string[] {
  if (change.is !== 'command' || change.interrupts !== true) return [];
  return [change.object, ...(change.alsoStops ?? [])];
}

const NAMES_MAX = 5;

/** Describes a change: `write /etc/motd`, `run apt-get install nginx`. */
export function changeText(change: Change): string {
  if (change.is === 'command') return commandText(change);
  if (change.is === 'rights') return rightsText(change);
  if (change.is === 'directory') return `create directory ${change.path}`;
  if (change.is === 'link') return `point ${change.path} to ${change.target}`;
  if (change.is === 'remove') return `remove ${change.path}`;
  if (change.is === 'remove-tree') return `permanently remove ${change.path} and everything in it`;
  if (change.is === 'download') return downloadText(change);
  if (change.is === 'unpack') return unpackText(change);
  if (change.is === 'tree') return `change ${change.parts.length} files under ${change.path}`;
  return `write ${change.path}`;
}

function rightsText({ path, label }: PermissionsChange): string {
  return label ? `set the SELinux label of ${path} to ${label}` : `set permissions on ${path}`;
}

function downloadText({ path, url, source }: DownloadChange): string {
  return source === undefined ? `download ${path} from ${url}` : `copy ${source} to ${path}`;
}

function unpackText({ archive, path, only }: UnpackChange): string {
  if (only === undefined) return `extract ${archive} to ${path}`;
  const more = only.length > NAMES_MAX ? ` and ${only.length - NAMES_MAX} more` : '';
  return `restore ${only.slice(0, NAMES_MAX).join(', ')}${more} in ${path} from ${archive}`;
}

/**
 * Such as `(user=postgres environment=PGHOST,PGPORT stdin) `, or empty. Allowlists contain this
 * text, so its format is fixed, and no value can imitate its end.
 */
export function contextPrefix(context: CommandContext | undefined): string {
  if (context === undefined) return '';
  const { user, directory, variables, hasInput } = context;
  const quoted = (text: string): string =>
    /^[\w/.@+-]+$/.test(text) ? text : JSON.stringify(text);
  const parts = [
    user !== undefined && `user=${user}`,
    directory !== undefined && `directory=${quoted(directory)}`,
    variables.length > 0 && `environment=${variables.join()}`,
    hasInput && 'stdin',
  ];
  return `(${parts.filter(Boolean).join(' ')}) `;
}

function commandText({ words, context, target = TARGET, effect }: CommandChange): string {
  const line = words.map((word) => (word === TARGET ? target : word || "''")).join(' ');
  const command = contextPrefix(context) + line;
  return effect ? `run ${command} (${effect})` : `run ${command}`;
}

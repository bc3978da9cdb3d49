/** Whose a file is and who may do what with it; what is left out stays as it is. */
export interface Rights {
  /** Such as 0o644. */
  readonly mode?: number;
  readonly uid?: number;
  readonly gid?: number;
}

/** A file gets this content, whole or not at all. */
export interface FileChange {
  readonly is: 'file';
  readonly path: string;
  readonly content: string;
  /** The inspected state, or null if absent. A different state is left alone. */
  readonly was: string | null;
  /** One that is replaced keeps what is left out here. */
  readonly rights: Rights;
  /** The inspected permissions. If set, different ones are left alone. */
  readonly wasRights?: Rights;
  /**
   * A command that validates the new content, such as `sshd -t`. `{file}` is replaced by its path.
   */
  readonly check?: readonly string[];
  /** The command comes from the rule's author; see `CommandChange`. */
  readonly isFree?: boolean;
}

/** A file or a directory gets these rights. */
export interface RightsChange {
  readonly is: 'rights';
  readonly path: string;
  readonly rights: Rights;
  /** Prevents applying the mode to a substituted file, which 2775 would make setgid. */
  readonly isDirectory?: boolean;
  /** See `FileChange`. */
  readonly wasRights?: Rights;
}

export interface DirectoryChange {
  readonly is: 'directory';
  readonly path: string;
  readonly rights: Rights;
}

/** A symbolic link is made, or points elsewhere. */
export interface LinkChange {
  readonly is: 'link';
  readonly path: string;
  readonly target: string;
  /** The previous target; null if absent. */
  readonly was: string | null;
}

/** What a rule made is taken away again, as long as it is what the rule made. */
export interface RemoveChange {
  readonly is: 'remove';
  readonly path: string;
  readonly was:
    | { readonly is: 'file'; readonly content: string }
    /** One that was fetched, of any size. */
    | { readonly is: 'fetched'; readonly hash: FileHash }
    | { readonly is: 'link'; readonly target: string }
    /** Only an empty one goes. */
    | { readonly is: 'directory' };
}

/** A file comes from elsewhere, whole and with this hash or not at all. */
export interface DownloadChange {
  readonly is: 'download';
  readonly path: string;
  /** `file:` for what the agent itself keeps. */
  readonly url: string;
  /** None for what TLS alone vouches for. */
  readonly hash?: FileHash | undefined;
  /** The inspected state, or null if absent. A different state is left alone. */
  readonly was: FileHash | null;
  readonly rights: Rights;
  /** See `FileChange`. */
  readonly wasRights?: Rights;
}

export interface FileHash {
  readonly algorithm: 'sha256' | 'sha1' | 'md5';
  /** In small hexadecimal digits. */
  readonly digits: string;
}

/** What an archive holds comes below a directory, in place of files with the same names. */
export interface UnpackChange {
  readonly is: 'unpack';
  /** The directory. */
  readonly path: string;
  readonly archive: string;
}

/** Files below a directory change together: all of them, or none. */
export interface TreeChange {
  readonly is: 'tree';
  /** The directory. */
  readonly path: string;
  /** In this order. */
  readonly parts: readonly FilesChange[];
}

/** The placeholder for a command's output directory. */
export const TARGET = '{target}';

/** A program of the machine changes what no file alone is. */
export interface CommandChange {
  readonly is: 'command';
  /** What is changed: `package nginx`, `service ssh`. */
  readonly object: string;
  readonly words: readonly string[];
  /**
   * The directory below which it writes, where that is the rule's choice: the machine's owner has to
   * allow it as a file, and the program gets it by `TARGET`, held open, with no link on the way.
   */
  readonly target?: string;
  readonly timeoutMs: number;
  /** Exit codes other than 0 that do not fail the rule. */
  readonly okCodes?: readonly number[] | 'any';
  /** It stops a service that was running, if only for a moment. */
  readonly interrupts?: boolean;
  /** What else it stops: `service b` of `systemctl restart a b`. */
  readonly alsoStops?: readonly string[];
  /** The command comes from the rule's author and must be allowlisted individually. */
  readonly isFree?: boolean;
  /**
   * Activates earlier file changes. Inspection cannot detect it, so it stays pending until it has
   * run.
   */
  readonly isFollowUp?: boolean;
  /** The words that take it back, where there are any. */
  readonly back?: readonly string[];
}

/**
 * What a rule would do to the machine, as data. Rules only look and say; one place makes changes,
 * and none of it is reached in an audit.
 */
export type Change = KnownChange | UnpackChange;

/** One of which all is known that will be another. */
export type KnownChange = FilesChange | TreeChange | CommandChange;

export type FilesChange =
  | FileChange
  | DownloadChange
  | RightsChange
  | DirectoryChange
  | LinkChange
  | RemoveChange;

/** What two rules would fight over. */
export function objectOf(change: Change): string {
  return change.is === 'command' ? change.object : change.path;
}

/** The services that a change stops, if only for a moment. */
export function interruptedBy(change: Change): readonly string[] {
  if (change.is !== 'command' || change.interrupts !== true) return [];
  return [change.object, ...(change.alsoStops ?? [])];
}

/** In a sentence: `write /etc/motd`, `run apt-get install nginx`. */
export function changeText(change: Change): string {
  if (change.is === 'command') {
    const { words, target = TARGET } = change;
    return `run ${words.map((word) => (word === TARGET ? target : word)).join(' ')}`;
  }
  if (change.is === 'rights') return `set permissions on ${change.path}`;
  if (change.is === 'directory') return `create directory ${change.path}`;
  if (change.is === 'link') return `point ${change.path} to ${change.target}`;
  if (change.is === 'remove') return `remove ${change.path}`;
  if (change.is === 'download') return `download ${change.path} from ${change.url}`;
  if (change.is === 'unpack') return `extract ${change.archive} to ${change.path}`;
  if (change.is === 'tree') return `change ${change.parts.length} files under ${change.path}`;
  return `write ${change.path}`;
}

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
  /** What the rule saw there; null for nothing. Whatever else stands there by now is left alone. */
  readonly was: string | null;
  /** One that is replaced keeps what is left out here. */
  readonly rights: Rights;
  /** Others than these were given by somebody since, and are left alone; any will do without it. */
  readonly wasRights?: Rights;
  /**
   * A program that has to approve of the new text before it takes its place, as `sshd -t` does;
   * `{file}` among its words stands for the path of that text.
   */
  readonly check?: readonly string[];
  /** The words of that program are those of whoever wrote the rule, see `CommandChange`. */
  readonly isFree?: boolean;
}

/** A file or a directory gets these rights. */
export interface RightsChange {
  readonly is: 'rights';
  readonly path: string;
  readonly rights: Rights;
  /** No file that somebody puts in its place gets them: with 2775 it would run as the group. */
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
  /** Where it pointed; null where nothing stood. */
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
  /** What the rule saw there; null for nothing. Whatever else stands there by now is left alone. */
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

/** Stands among the words of a command for the directory that it writes to. */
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
  /** Its words are those of whoever wrote the rule: the machine's owner has to allow them one by one. */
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

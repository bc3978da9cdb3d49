/** A host on which real logins are tried. It starts as this machine's stock PAM configuration. */
export interface LoginHost {
  /** Applied in order. `{{ed}}` and the other `KEY_NAMES` stand for public keys. */
  readonly files: readonly HostFile[];
  /** Further arguments of the listener. */
  readonly sshdArguments?: readonly string[];
  /** The client's address. Default: 127.0.0.1. */
  readonly from?: string;
  /** By account, the keys with which to try. */
  readonly trials: Readonly<Record<string, readonly KeyName[]>>;
}

export interface HostFile {
  readonly path: string;
  /** Written as Latin-1. Without it and `link`, the path is a directory. */
  readonly text?: string;
  readonly link?: string;
  /** Puts the text before the file's present content. */
  readonly isPrefix?: boolean;
  readonly mode?: number;
  readonly uid?: number;
  readonly gid?: number;
}

export const KEY_NAMES = ['ed', 'other', 'ecdsa', 'rsa', 'shortRsa', 'dsa'] as const;
export type KeyName = (typeof KEY_NAMES)[number];

export const PASSWORD = 'correct horse';
/** Of `PASSWORD`, with few rounds. */
export const PASSWORD_HASH =
  '$6$rounds=1000$opsbro$LkxMm24KbfnbmGSbk2sdJuYb6UD4XiHbcQyYxm/VMa0ycd6Ln1mdgtHho.90LKDPZmICvxqXL5kc0s9ift/3K1';

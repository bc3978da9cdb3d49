/** One way for one account to gain privileges. */
export interface Grant {
  /** Such as `sudo`, `group` or `ssh-key`. */
  readonly kind: string;
  /** A user, or the name of a file. */
  readonly subject: string;
  /** What is granted. It is stored only as a digest, because it may quote a secret. */
  readonly identity: string;
  /** Describes it to every viewer. Empty if another grant of the same rule says more. */
  readonly text: string;
  /** The file that grants it. New grants of one source are one change. */
  readonly source: string;
  /** Packages ship such files, and those are not reported. */
  readonly mayBePackaged?: boolean;
}

/** dnf 5 waits for its lock without a limit, and loads the repositories once it has it. */
const WAITING = /^Waiting for a lock on the system repository(?![\s\S]*^Updating and loading)/m;

/** The lock messages of apt, dpkg, dnf and rpm. */
const LOCKED = new RegExp(
  `Could not get lock|Unable to (?:acquire|lock) the|lock was locked by|already locked by|transaction lock|${WAITING.source}`,
  'im',
);

const CAUSES: readonly (readonly [RegExp, string])[] = [
  [LOCKED, 'Another package manager holds the lock. Retry when it has finished.'],
  [
    /No space left on device|enough free space|more space (?:needed )?on the|Not enough free space|Disk quota exceeded/i,
    'The disk is full. Free some space and retry.',
  ],
  [
    /dpkg was interrupted|Unmet dependencies/,
    'An earlier installation is incomplete. Run "dpkg --configure -a" and "apt-get install -f" on the host.',
  ],
  [
    /remove is disabled/,
    'The update would remove packages. Review it with "apt-get dist-upgrade" on the host.',
  ],
  [
    /\/dev\/tty|end of file on stdin|EOF on stdin/i,
    'A package asked a question. Finish it with "dpkg --configure -a" on the host.',
  ],
  [
    /Failed to (?:fetch|download)|index files failed|not signed|does not have a Release file|changed its '\w+' value/i,
    'A repository is unavailable or invalid. Fix or disable it.',
  ],
  [
    /script subprocess returned error|scriptlet failed/i,
    'A package script failed or asked for input. Finish the installation on the host, then retry.',
  ],
];

export function isLocked(output: string): boolean {
  return LOCKED.test(output);
}

export function isWaitingForLock(output: string): boolean {
  // Nothing but warnings precedes the wait, so later text is from a package's script.
  return output.length < 8_192 && WAITING.test(output);
}

/** Explains a failed package manager command, with the first error that it printed. */
export function failureText(output: string): string {
  const cause = CAUSES.find(([pattern]) => pattern.test(output))?.[1];
  const lines = output.split('\n').map((line) => line.trim());
  const at = lines.findIndex((line) => /^(?:E:|dpkg: error|error:)/i.test(line));
  // After a colon, the cause is on the next line.
  const error = lines[at]?.endsWith(':') ? `${lines[at]} ${lines[at + 1] ?? ''}` : lines[at];
  const detail = (error ?? lines.findLast(Boolean) ?? '').slice(0, 400);
  return `${cause ?? 'The package manager failed.'} ${detail}`.trim();
}

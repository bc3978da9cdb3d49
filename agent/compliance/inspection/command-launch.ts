import { shellQuote } from '@/agent/platform/shell-quote';
import type { CommandContext } from '../planning/change';

/** What to start so that a command gets its context. */
export interface Launch {
  readonly words: readonly string[];
  /** Carries the command's variables and input, which no argument may contain. */
  readonly environment: Readonly<Record<string, string>>;
}

/** As in a shell, a failure before the program starts has this exit code or 127. */
const NOT_STARTED = 126;

const AS_USER = `entry=$(getent passwd "$1") || { echo "user $1 does not exist" >&2; exit ${NOT_STARTED}; }
shift
field() { printf %s "$entry" | cut -d: -f"$1"; }
export USER="$(field 1)" LOGNAME="$(field 1)" HOME="$(field 6)" SHELL="$(field 7)"
[ "$(field 3)" != "$(id -u)" ] || exec "$@"
exec setpriv --reuid="$USER" --regid="$(field 4)" --init-groups -- "$@"`;

/**
 * Runs as the command's user, so that its variables affect no wrapper that runs as root. The input
 * is complete before the program starts: an agent that exits cannot leave it half a statement.
 */
const IN_CONTEXT = `cd -- "$1" 2>/dev/null || { echo "cannot enter the directory $1" >&2; exit ${NOT_STARTED}; }
shift
start() {
  eval "unset OPSBRO_INPUT OPSBRO_VARIABLES; $OPSBRO_VARIABLES"
  printf %s "$1"; shift
  exec "$@"
}
[ -n "\${OPSBRO_INPUT+set}" ] || start "$@"
printf %s "$OPSBRO_INPUT" | start "$@"`;

/** @param startMark written to standard output once the user, directory and variables are set */
export function launchOf(
  words: readonly string[],
  context: CommandContext | undefined,
  startMark = '',
): Launch {
  const { user, directory = '/' } = context ?? {};
  const { environment = {}, input } = context?.reveal() ?? {};
  const exports = Object.entries(environment).map(
    ([name, value]) => `export ${name}=${shellQuote(value)}`,
  );
  return {
    words: [
      ...(user === undefined ? [] : ['sh', '-c', AS_USER, 'sh', user]),
      ...['sh', '-c', IN_CONTEXT, 'sh', directory, startMark, ...words],
    ],
    environment: {
      OPSBRO_VARIABLES: exports.join('\n'),
      ...(input !== undefined && { OPSBRO_INPUT: input }),
    },
  };
}

/** Whether a shell uses this exit code for a program that did not start, or that a signal ended. */
export function isAbnormalExit(code: number): boolean {
  const SIGNALLED = 128;
  return code >= NOT_STARTED && code !== SIGNALLED && code <= SIGNALLED + 64;
}

import { hasSelinux } from './selinux';
import { shellQuote } from './shell-quote';

export interface Detachment {
  /** Path prefix for the command's named pipes, which exist only while it starts. */
  readonly pipes: string;
  /** Applies even if the agent has exited. */
  readonly killAfterMs: number;
  /** The agent is a systemd service, whose limits and end would also apply to the command. */
  readonly isService: boolean;
}

/**
 * Output is forwarded, then discarded once there is no reader: the agent's pipe would kill the
 * writer, and a file could fill the disk. The relays and the watchdog are forked twice, because a
 * command may wait for all its children. The shell does not interpret the arguments.
 *
 * The pipes are opened before the relays start. A relay that opened its own pipe would wait forever
 * for a writer if the wrapper were terminated first.
 */
const SCRIPT = `pipes=$1 left=$2; shift 2
rm -f -- "$pipes.out" "$pipes.err"; mkfifo -m 600 -- "$pipes.out" "$pipes.err" || exit 126
exec 3<>"$pipes.out" 4<>"$pipes.err" 5<"$pipes.out" 6<"$pipes.err"
relay() { exec 2>/dev/null <&"$1" 5<&- 6<&-; cat; exec cat >/dev/null; }
watchdog() {
  exec >/dev/null 2>&1 5<&- 6<&-
  while kill -0 $$; do [ $((left -= 1)) -ge 0 ] || kill -KILL 0; sleep 1; done
}
(trap '' HUP TERM; exec 3>&- 4>&-; relay 5 & (exec >&2; relay 6) & watchdog &)
exec >"$pipes.out" 2>"$pipes.err" 3>&- 4>&- 5<&- 6<&-
rm -f -- "$pipes.out" "$pipes.err"
umask 022
exec "$@"`;

/**
 * SELinux lets a confined program, such as modprobe, write to an anonymous pipe but not to a named
 * one. Only bash can keep the command as the main process while it does.
 */
const THROUGH_PIPES = `relay() { trap '' HUP TERM; cat <&0 & }
exec > >(relay) 2> >(relay >&2)
exec "$@"`;

/**
 * Wraps a command so that it, and whatever it leaves running, behaves as if started from a shell
 * and outlives the agent. The result must run in its own process group.
 */
export function detachedCommand(
  words: readonly string[],
  { pipes, killAfterMs, isService }: Detachment,
): string[] {
  const seconds = String(Math.ceil(killAfterMs / 1_000));
  const own = hasSelinux() ? ['bash', '-c', THROUGH_PIPES, 'bash', ...words] : words;
  const command = ['sh', '-c', SCRIPT, 'sh', pipes, seconds, ...own];
  return isService ? inScope(command) : command;
}

/** Passes the command in a variable, because some versions of systemd-run expand `$` in arguments. */
function inScope(words: readonly string[]): string[] {
  return [
    ...['env', `OPSBRO_COMMAND=unset OPSBRO_COMMAND; exec ${words.map(shellQuote).join(' ')}`],
    ...['systemd-run', '--scope', '--quiet', '--collect', '--description=OpsBro command', '--'],
    ...['sh', '-c', 'eval "`printenv OPSBRO_COMMAND`"'],
  ];
}

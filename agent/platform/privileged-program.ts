import { existsSync } from 'node:fs';
import type { Clock } from '@/common/base/clock';
import { findAgentService } from './agent-service';
import { type PluginCall, type PluginExit, runPlugin } from './plugin-process';
import { programError } from './program-error';
import { hasSelinux } from './selinux';
import { shellQuote } from './shell-quote';

/** Under `/run`. The sandboxed unit creates it; those of version 0.1.0 do not. */
export const RUNTIME_DIRECTORY = 'opsbro-agent';

const NOT_RUN = 125;

/**
 * Uses named pipes, because `systemd-run --pipe` needs a D-Bus daemon. The unit is outside
 * system.slice and ignores the exit code, so that it is not monitored as a service.
 */
const SCRIPT = `own=$(mktemp -d /run/${RUNTIME_DIRECTORY}/opsbro-run-XXXXXXXX) || exit ${NOT_RUN}
trap 'rm -rf "$own"' EXIT
trap 'rm -rf "$own"; exec systemctl stop --no-block "\${own##*/}"' TERM
cd "$own" && mkfifo out err &&
  printf '(exec %s >%s/out 2>%s/err)\\necho $? >%s/code || :\\n' "$2" "$own" "$own" "$own" >run ||
  exit ${NOT_RUN}
cat <out & cat <err >&2 &
exec 3>out 4>err
systemd-run --quiet --collect --unit="\${own##*/}" --slice=opsbro.slice --description='OpsBro check' \\
  -p Type=oneshot -p TimeoutStartSec="$1" -p TimeoutStopSec=1 -p SuccessExitStatus=TERM \\
  -p IgnoreSIGPIPE=no -p LogLevelMax=notice -E PATH="$PATH" -E LC_ALL=C /bin/sh "$own/run"
exec 3>&- 4>&-
wait
[ -s code ] && read -r code <code || code=${NOT_RUN}
exit $code`;

/**
 * SELinux lets a confined program, such as dmsetup, write to an anonymous pipe but not to a named
 * one. It would succeed without any output.
 */
const THROUGH_PIPES = `exec 3>&1
exit "$({ { { "$@" 3>&- 4>&- 5>&-; echo $? >&5; } 2>&4 | cat >&3; } 4>&1 | cat >&2; } 5>&1)"`;

/**
 * As `runPlugin`, but a sandboxed agent runs the program in a transient systemd unit, without the
 * sandbox and its memory limit. The command must be built in or allowed by the host's owner.
 */
export async function runPrivileged(call: PluginCall, clock: Clock): Promise<PluginExit> {
  if (findAgentService() !== 'confined' || !existsSync(`/run/${RUNTIME_DIRECTORY}`))
    return runPlugin(call, clock);
  const error = programError(call.words[0] ?? '', call.searchPath);
  if (error !== undefined) return { is: 'failed', reason: error.message };
  const seconds = String(Math.ceil(call.timeoutMs / 1_000) + 1);
  const own = hasSelinux() ? ['sh', '-c', THROUGH_PIPES, 'sh', ...call.words] : call.words;
  const words = ['sh', '-c', SCRIPT, 'sh', seconds, own.map(shellQuote).join(' ')];
  const exit = await runPlugin({ ...call, words }, clock);
  if (exit.is === 'failed' || exit.code !== NOT_RUN || exit.stdout !== '') return exit;
  return { is: 'failed', reason: `cannot run outside the sandbox: ${exit.stderr.trim()}` };
}

import type { Clock } from '@/common/base/clock';
import { findAgentService } from './agent-service';
import { INSTALL_ON_HOST, isContainerAgent } from './container';
import { type PluginCall, type PluginExit, runPlugin } from './plugin-process';
import { runPrivileged } from './privileged-program';
import { shellQuote } from './shell-quote';

export interface SandboxedCall extends PluginCall {
  /** The setting `plugins.privileged`: programs as a check names them, or `*`. */
  readonly privileged?: readonly string[] | undefined;
}

const DENIAL =
  /not permitted|permission denied|read-only file ?system|no new privileges|address family not supported|(?:be|as|requires?) root\b|\bE(?:PERM|ACCES|ROFS)\b/i;

/** Whether the agent's sandbox is a likely cause of a program's error. */
export function isSandboxDenial(output: string): boolean {
  return findAgentService() === 'confined' && DENIAL.test(output);
}

/** Runs a program in the sandbox, unless the host's owner has exempted it. */
export function runSandboxed(call: SandboxedCall, clock: Clock): Promise<PluginExit> {
  return (isExempt(call) ? runPrivileged : runPlugin)(call, clock);
}

/** A sentence to append to a plugin's output if the sandbox is the likely cause of its failure. */
export function sandboxHint(
  call: Pick<SandboxedCall, 'words' | 'privileged'>,
  exit: PluginExit,
): string {
  if (isExempt(call) || (exit.is === 'ended' && exit.code === 0)) return '';
  const output = exit.is === 'failed' ? exit.reason : exit.stdout + exit.stderr;
  if (isContainerAgent && DENIAL.test(output))
    return `\nThe agent's container has no devices and cannot write to the host. ${INSTALL_ON_HOST}`;
  if (!isSandboxDenial(output)) return '';
  return `\nIf the agent's sandbox is the cause, run "opsbro agent allow --plugin ${shellQuote(call.words[0] ?? '')}" on the host.`;
}

function isExempt({
  words,
  privileged = [],
}: Pick<SandboxedCall, 'words' | 'privileged'>): boolean {
  return privileged.some((program) => program === '*' || program === words[0]);
}

import { existsSync, readFileSync } from 'node:fs';
import { isContainerAgent } from './container';

/**
 * This process's systemd sandbox. `confined`: it and its children lack full root access. `none`: it
 * is not a service running as root. `container`: it monitors the host of its container.
 */
export type AgentService = 'none' | 'confined' | 'free' | 'container';

/** Matches systemd's cgroup hierarchy, whose name is empty in the unified hierarchy. */
const IN_SERVICE = /^\d+:(?:name=systemd)?:.*\.service$/m;

let found: AgentService | undefined;

export function findAgentService(): AgentService {
  found ??= readAgentService();
  return found;
}

function readAgentService(): AgentService {
  if (isContainerAgent) return 'container';
  if (process.getuid?.() !== 0 || !existsSync('/run/systemd/system')) return 'none';
  if (!IN_SERVICE.test(readFileSync('/proc/self/cgroup', 'utf8'))) return 'none';
  const isConfined = /^NoNewPrivs:\s*1$/m.test(readFileSync('/proc/self/status', 'utf8'));
  return isConfined ? 'confined' : 'free';
}

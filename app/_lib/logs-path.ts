import { containerSource } from '@/common/fleet/log-source';

const CONTAINER_CHECKS = ['docker.containers', 'docker.memory'];

/**
 * The Logs page for a problem. A container's problem opens that container's log.
 * @param subject the item, or the check's output, which starts with its worst item
 */
export function logsPath(nodeId: string, check: string, subject = ''): string {
  const isName = CONTAINER_CHECKS.includes(check) && !subject.includes(' ');
  const name = isName ? subject : /^container (\S+)/.exec(subject)?.[1];
  const query = new URLSearchParams({ check, ...(name && { source: containerSource(name) }) });
  return `/nodes/${nodeId}/logs?${query}`;
}

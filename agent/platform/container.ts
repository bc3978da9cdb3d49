/**
 * The container's own root, for an agent that runs in a chroot of its host. The image's `opsbro`
 * command, agent/cli/service/container.sh, opens it and starts the program below it.
 */
export const CONTAINER_ROOT = '/proc/self/fd/9';

/** Whether this process runs in a container and monitors the container's host. */
export const isContainerAgent: boolean = process.argv[1]?.startsWith(`${CONTAINER_ROOT}/`) === true;

export const INSTALL_ON_HOST = 'Install the agent on the host instead.';

/** @param feature the subject of a sentence, such as `Patching` */
export function unavailableInContainer(feature: string): string {
  return `${feature} is unavailable because the agent runs in a container. ${INSTALL_ON_HOST}`;
}

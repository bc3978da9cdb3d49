/** Announced with the capabilities by an agent that monitors its host from a container. */
export const IN_CONTAINER = 'in-container';

export const CONTAINER_LIMITS =
  'Patching, remediation, remote commands, self-upgrade and the SMART, IPMI and ZFS checks are unavailable.';

export interface NodeSection {
  /** Relative to the node's page. */
  readonly path: string;
  readonly label: string;
  /** Whether an SNMP device, which has no agent, has it too. */
  readonly isForDevices?: boolean;
}

export const NODE_TABS: readonly NodeSection[] = [
  { path: '', label: 'Summary', isForDevices: true },
  { path: '/checks', label: 'Checks', isForDevices: true },
  { path: '/compliance', label: 'Compliance' },
  { path: '/workloads', label: 'Workloads' },
  { path: '/logs', label: 'Logs' },
  { path: '/history', label: 'History', isForDevices: true },
  { path: '/agent', label: 'Agent' },
];

/** The tabs and their parts, for the palette. */
export const NODE_SECTIONS: readonly NodeSection[] = [
  ...NODE_TABS,
  ...['Processes', 'Units', 'Containers'].map((label) => ({ path: '/workloads', label })),
  { path: '/agent?part=collectors', label: 'Collectors' },
  { path: '/agent?part=facts', label: 'Facts' },
  { path: '/agent?part=config', label: 'Configuration' },
  { path: '/agent?part=cluster', label: 'Cluster membership' },
];

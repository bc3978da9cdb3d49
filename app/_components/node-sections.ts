interface NodeSection {
  /** Relative to the node's page. */
  readonly path: string;
  readonly label: string;
}

interface NodeTab {
  readonly label: string;
  readonly sections: readonly [NodeSection, ...NodeSection[]];
}

const single = (path: string, label: string): NodeTab => ({ label, sections: [{ path, label }] });

/** A tab opens its first section. */
export const NODE_TABS: readonly NodeTab[] = [
  single('', 'Summary'),
  single('/dashboards', 'Dashboards'),
  {
    label: 'Health',
    sections: [
      { path: '/checks', label: 'Checks' },
      { path: '/compliance', label: 'Compliance' },
      { path: '/history', label: 'Timeline' },
    ],
  },
  {
    label: 'Workloads',
    sections: [
      { path: '/processes', label: 'Processes' },
      { path: '/services', label: 'Services' },
      { path: '/containers', label: 'Containers' },
    ],
  },
  single('/logs', 'Logs'),
  {
    label: 'Agent',
    sections: [
      { path: '/collectors', label: 'Collectors' },
      { path: '/facts', label: 'Facts' },
      { path: '/config', label: 'Config' },
      { path: '/cluster', label: 'Cluster' },
    ],
  },
];

export const DEVICE_TABS: readonly NodeTab[] = [
  single('', 'Summary'),
  single('/dashboards', 'Dashboards'),
  single('/checks', 'Checks'),
  single('/history', 'Timeline'),
];

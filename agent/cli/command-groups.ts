export interface CommandGroup {
  readonly summary: string;
  /** Command lines without the leading `opsbro`. */
  readonly examples: readonly string[];
  /** The overview lists it by name only, to fit one screen. */
  readonly isMinor?: boolean;
}

/** Help for each command group, keyed by its first word. */
export const COMMAND_GROUPS: Readonly<Record<string, CommandGroup>> = {
  agent: {
    summary: 'Run, enrol and configure the agent.',
    examples: ['agent info', 'agent parameters add groups web'],
  },
  alerts: {
    summary: 'List, acknowledge and silence alerts.',
    examples: ['alerts ack 42', 'alerts silence --for 30m -- kernel upgrade'],
  },
  builds: {
    summary: 'Sign builds for agent upgrades.',
    examples: ['builds keygen upgrade.key', 'builds sign release --key-file upgrade.key'],
    isMinor: true,
  },
  collectors: {
    summary: 'Inspect and run collectors.',
    examples: ['collectors state', 'collectors show memory'],
  },
  compliance: {
    summary: 'Audit and remediate compliance rules.',
    examples: ['compliance state', 'compliance plan baseline.sshd'],
  },
  dashboards: {
    summary: 'Draw dashboards in the terminal.',
    examples: ['dashboards list', 'dashboards show linux'],
    isMinor: true,
  },
  detectors: {
    summary: 'Inspect automatic group detection.',
    examples: ['detectors state', 'detectors explain system.os'],
  },
  devices: {
    summary: 'Test SNMP devices.',
    examples: ['devices test 10.0.0.2 --community-file community.txt'],
    isMinor: true,
  },
  docker: { summary: 'Inspect containers and images.', examples: ['docker show'], isMinor: true },
  evaluator: {
    summary: 'Evaluate expressions.',
    examples: ['evaluator list string', 'evaluator eval 6/2'],
  },
  executors: {
    summary: 'Run commands on other nodes.',
    examples: ['executors exec web uptime --master-key master.key'],
    isMinor: true,
  },
  generators: {
    summary: 'Inspect files generated from templates.',
    examples: ['generators state', 'generators wait-compliant site.haproxy'],
  },
  gossip: {
    summary: 'Manage cluster membership and events.',
    examples: ['gossip members --group web', 'gossip join 192.0.2.7'],
  },
  handlers: {
    summary: 'Inspect event handlers.',
    examples: ['handlers list', 'handlers state --json'],
    isMinor: true,
  },
  'kv-store': {
    summary: 'Read and write the key-value store.',
    examples: ['kv-store put web/weight 10', 'kv-store get web/weight'],
  },
  monitoring: {
    summary: 'Inspect and run checks.',
    examples: ['monitoring state', 'monitoring explain linux.memory'],
  },
  packs: {
    summary: 'Configure, test and deploy packs.',
    examples: ['packs show linux', 'packs parameters set linux disk_warning 80'],
  },
  patch: {
    summary: 'List and install updates. On the server, also start patch runs.',
    examples: ['patch list --json', 'patch apply --security'],
    isMinor: true,
  },
  raft: {
    summary: 'Manage leader election and locks.',
    examples: ['raft bootstrap web-1 web-2 db-1', 'raft state'],
    isMinor: true,
  },
  roles: { summary: 'Show role health.', examples: ['roles state', 'roles explain web.shop'] },
  ts: { summary: 'Query and write local metrics.', examples: ['ts list', 'ts put shop.orders 3'] },
  zone: { summary: 'Manage zones and gossip keys.', examples: ['zone list', 'zone change paris'] },
};

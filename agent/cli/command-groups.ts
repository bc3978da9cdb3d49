export interface CommandGroup {
  readonly summary: string;
  /** Command lines without the leading `opsbro`. */
  readonly examples?: readonly string[];
  /** It contains only aliases. */
  readonly isHidden?: boolean;
}

/** Help for each command group, keyed by its path. */
export const COMMAND_GROUPS: Readonly<Record<string, CommandGroup>> = {
  agent: {
    summary: 'Run, enrol and configure the agent.',
    examples: ['agent info', 'agent parameters add groups web'],
  },
  'agent modules': { summary: 'Inspect optional modules.' },
  'agent parameters': { summary: "Read and change the agent's settings." },
  alerts: {
    summary: 'List, acknowledge and silence alerts.',
    examples: ['alerts ack 42', 'alerts silence --for 30m -- kernel upgrade'],
  },
  builds: {
    summary: 'Sign builds for agent upgrades.',
    examples: ['builds keygen upgrade.key', 'builds sign release --key-file upgrade.key'],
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
  },
  detectors: {
    summary: 'Inspect automatic group detection.',
    examples: ['detectors state', 'detectors explain system.os'],
  },
  devices: {
    summary: 'Test SNMP devices.',
    examples: ['devices test 10.0.0.2 --community-file community.txt'],
  },
  docker: { summary: 'Inspect containers and images.', examples: ['docker show'] },
  evaluator: {
    summary: 'Evaluate expressions.',
    examples: ['evaluator list string', 'evaluator eval 6/2'],
  },
  executors: { summary: 'Alias of "opsbro exec".', isHidden: true },
  generators: {
    summary: 'Inspect files generated from templates.',
    examples: ['generators state', 'generators wait-compliant site.haproxy'],
  },
  gossip: {
    summary: 'Manage cluster membership and events.',
    examples: ['gossip members --group web', 'gossip join 192.0.2.7'],
  },
  'gossip events': { summary: 'Broadcast events and wait for them.' },
  'gossip zone': { summary: 'Alias of "opsbro zone".', isHidden: true },
  'gossip zone key': { summary: 'Alias of "opsbro zone key".', isHidden: true },
  handlers: {
    summary: 'Inspect event handlers.',
    examples: ['handlers list', 'handlers state --json'],
  },
  'kv-store': {
    summary: 'Read and write the key-value store.',
    examples: ['kv-store put web/weight 10', 'kv-store get web/weight'],
  },
  monitoring: {
    summary: 'Inspect and run the checks of this host.',
    examples: ['monitoring state', 'monitoring explain linux.memory'],
  },
  packs: {
    summary: 'Configure, test and deploy packs.',
    examples: ['packs show linux', 'packs parameters set linux disk_warning 80'],
  },
  'packs parameters': { summary: 'Read and set pack parameters.' },
  patch: {
    summary: 'List and install updates, on this host or across the fleet.',
    examples: ['patch list --json', 'patch apply --security'],
  },
  raft: {
    summary: 'Manage leader election and locks.',
    examples: ['raft bootstrap web-1 web-2 db-1', 'raft state'],
  },
  roles: { summary: 'Show role health.', examples: ['roles state', 'roles explain web.shop'] },
  ts: { summary: 'Query and write local metrics.', examples: ['ts list', 'ts put shop.orders 3'] },
  zone: { summary: 'Manage zones and gossip keys.', examples: ['zone list', 'zone change paris'] },
  'zone key': { summary: 'Create, import and rotate gossip keys.' },
};

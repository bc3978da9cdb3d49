import { defineFunction } from '../define-function';
import { isAbsent } from '../values';

const group = { name: 'group', kind: 'text', help: 'The name of a group.' } as const;

export const CLUSTER_FUNCTIONS = [
  defineFunction({
    name: 'has_package',
    group: 'package',
    summary: 'Whether a system package is installed.',
    parameters: [{ name: 'package', kind: 'text', help: 'The package name.' }],
    returns: 'True or False; missing if the package manager is not supported',
    examples: [
      ["has_package('bash')", 'True'],
      ["has_package('no-such-package')", 'False'],
    ],
    needs: 'host',
    timeoutMs: 15_000,
    ask: (given, host, { signal }) => host.hasPackage(given.package, signal),
  }),
  defineFunction({
    name: 'is_in_group',
    group: 'gossip',
    summary: 'Whether this node is in a group, assigned or detected.',
    parameters: [group],
    returns: 'True or False',
    examples: [
      ["is_in_group('linux')", 'True'],
      ["is_in_group('web')", 'True'],
      ["is_in_group('nobody')", 'False'],
    ],
    needs: 'host',
    ask: (given, { cluster }) => cluster.groups().includes(given.group),
  }),
  defineFunction({
    name: 'is_in_static_group',
    group: 'gossip',
    summary: 'Whether this node was manually assigned to a group.',
    parameters: [group],
    returns: 'True or False',
    examples: [
      ["is_in_static_group('web')", 'True'],
      ["is_in_static_group('linux')", 'False'],
    ],
    needs: 'host',
    ask: (given, { cluster }) => cluster.staticGroups().includes(given.group),
  }),
  defineFunction({
    name: 'is_in_detected_group',
    group: 'gossip',
    summary: 'Whether a detector or the hosting provider put this node in a group.',
    parameters: [group],
    returns: 'True or False',
    examples: [["is_in_detected_group('linux')", 'True']],
    needs: 'host',
    ask: (given, { cluster }) => cluster.detectedGroups().includes(given.group),
  }),
  defineFunction({
    name: 'is_leader',
    group: 'gossip',
    summary: "Whether this node is its zone's Raft leader and has a quorum.",
    parameters: [],
    returns: 'True or False; missing if Raft is not enabled on this node',
    examples: [['is_leader()', 'False']],
    needs: 'host',
    ask: (_given, { cluster }) => cluster.isLeader(),
  }),
  defineFunction({
    name: 'gossip_get_zone',
    group: 'gossip',
    summary: 'The zone of a cluster member.',
    parameters: [
      {
        name: 'node_uuid',
        kind: 'text',
        default: '',
        help: 'The node ID, name or host name. Default: this node.',
      },
    ],
    returns: 'a string; missing for an unknown node',
    examples: [['gossip_get_zone()', "'paris'"]],
    needs: 'host',
    ask: (given, { cluster }) => cluster.zone(given.node_uuid),
  }),
  defineFunction({
    name: 'gossip_count_nodes',
    group: 'gossip',
    summary: 'Counts the known cluster members, including this node.',
    parameters: [
      { ...group, default: '', help: 'Filter by group.' },
      {
        name: 'state',
        kind: 'text',
        default: '',
        help: 'Filter by state: alive, suspect, dead or left.',
      },
    ],
    returns: 'an integer; missing without gossip, or until the members are known',
    examples: [
      ['gossip_count_nodes()', '3'],
      ["gossip_count_nodes(state='dead')", '0'],
    ],
    needs: 'host',
    ask: (given, { cluster }) => cluster.countNodes(given),
  }),
  defineFunction({
    name: 'gossip_have_event_type',
    group: 'gossip',
    summary: 'Whether an event of this type was broadcast in the cluster in the last 15 minutes.',
    parameters: [{ name: 'event_type', kind: 'text', help: 'The event type.' }],
    returns: 'True or False; missing without gossip',
    examples: [["gossip_have_event_type('deploy')", 'False']],
    needs: 'host',
    ask: (given, { cluster }) => cluster.hasEvent(given.event_type),
  }),
  defineFunction({
    name: 'kv_get',
    group: 'gossip',
    summary: "Reads a key from the zone's key-value store.",
    parameters: [
      { name: 'key', kind: 'text', help: 'The key.' },
      {
        name: 'default',
        kind: 'any',
        default: null,
        help: 'The value to return if the key does not exist.',
      },
    ],
    returns:
      'a string; missing if the key does not exist and there is no default, or until the store is synchronised',
    examples: [
      ["kv_get('web/weight')", "'10'"],
      ["kv_get('web/colour', 'blue')", "'blue'"],
    ],
    needs: 'host',
    ask(given, { cluster }) {
      const value = cluster.keyValue(given.key);
      return isAbsent(value) && given.default !== null ? given.default : value;
    },
  }),
  defineFunction({
    name: 'kv_list',
    group: 'gossip',
    summary: "Lists the keys and values with a given prefix in the zone's key-value store.",
    parameters: [
      { name: 'prefix', kind: 'text', default: '', help: 'For example web/. Default: all keys.' },
    ],
    returns: 'a dict of strings by key; missing until the store is synchronised',
    examples: [["kv_list('web/')", "{'web/weight': '10'}"]],
    needs: 'host',
    ask: (given, { cluster }) => cluster.keyValues(given.prefix),
  }),
  defineFunction({
    name: 'service_health',
    group: 'gossip',
    summary: 'The health of a service on this node, as discovery sees it.',
    parameters: [{ name: 'name', kind: 'text', help: "The service's name or its role's ID." }],
    returns: 'passing or failing; missing if it is unknown or the node lacks the service',
    examples: [["service_health('shop')", "'passing'"]],
    needs: 'host',
    ask: (given, { cluster }) => cluster.serviceHealth(given.name),
  }),
  defineFunction({
    name: 'compliance_get_state_of_rule',
    group: 'gossip',
    summary: 'The status of a compliance rule on this node.',
    parameters: [{ name: 'rule_name', kind: 'text', help: 'The rule name.' }],
    returns: 'a string such as COMPLIANT',
    examples: [["compliance_get_state_of_rule('passwd is root/644')", "'COMPLIANT'"]],
    needs: 'host',
    ask: (given, { cluster }) => cluster.complianceState(given.rule_name),
  }),
  defineFunction({
    name: 'compliance_get_drifted_rules',
    group: 'gossip',
    summary: 'Lists the compliance rules on this node that have drifted or failed.',
    parameters: [
      {
        name: 'mode',
        kind: 'text',
        default: 'all',
        help: 'Filter by rule file mode: audit, enforce or all.',
      },
    ],
    returns: 'a list of strings, each naming a file and rule; missing if no file uses this mode',
    examples: [["compliance_get_drifted_rules('enforce')", "['ssh.hardened: no root over SSH']"]],
    needs: 'host',
    ask: (given, { cluster }) => cluster.driftedRules(given.mode),
  }),
  defineFunction({
    name: 'compliance_get_rules',
    group: 'gossip',
    summary:
      'Lists the compliance rules that apply to this node, except failing rules with a waiver.',
    parameters: [
      {
        name: 'mode',
        kind: 'text',
        default: 'all',
        help: 'Filter by rule file mode: audit, enforce or all.',
      },
      {
        name: 'packs',
        kind: 'text',
        default: '*',
        help: 'Filter by pack names, separated by commas.',
      },
      {
        name: 'kind',
        kind: 'text',
        default: 'rules',
        help: 'Set to all to include generators.',
      },
    ],
    returns: 'a list of dicts with name, state and detail; missing if no rule file matches',
    examples: [["compliance_get_rules('enforce')[0]['state']", "'drifted'"]],
    needs: 'host',
    ask: (given, { cluster }) =>
      cluster.rules(
        given.mode,
        given.packs.split(',').map((pack) => pack.trim()),
        given.kind === 'all',
      ),
  }),
  defineFunction({
    name: 'compliance_get_violations',
    group: 'gossip',
    summary:
      'Lists rules like compliance_get_rules, but a drifted rule has the state itemized and is followed by one entry per violation.',
    parameters: [
      {
        name: 'packs',
        kind: 'text',
        default: '*',
        help: 'Filter by pack names, separated by commas.',
      },
    ],
    returns:
      'a list of dicts with name, state, detail and, for a violation, parent_item; missing if no rule file matches',
    examples: [["compliance_get_violations('ssh')[-1]['state']", "'drifted'"]],
    needs: 'host',
    ask: (given, { cluster }) =>
      cluster.violations(given.packs.split(',').map((pack) => pack.trim())),
  }),
  defineFunction({
    name: 'handlers_get_results',
    group: 'gossip',
    summary: 'Lists the pack handlers that have run or whose files are invalid.',
    parameters: [],
    returns: 'a list of dicts with name, failed and detail; missing until a handler has run',
    examples: [["handlers_get_results()[0]['name']", "'mail.mail'"]],
    needs: 'host',
    ask: (_given, { cluster }) => cluster.handlers(),
  }),
  defineFunction({
    name: 'collectors_get_outages',
    group: 'gossip',
    summary:
      'Lists the collectors that failed after they worked, or despite a configured password.',
    parameters: [],
    returns:
      'a list of mappings with name and problem; problem is empty once the collector works again',
    examples: [['collectors_get_outages()', "[{'name': 'redis', 'problem': 'password required'}]"]],
    needs: 'host',
    ask: (_given, { cluster }) => cluster.collectorOutages(),
  }),
  defineFunction({
    name: 'agent_get_problems',
    group: 'gossip',
    summary: 'Lists invalid pack files, failing detectors, rejected reports and Raft failures.',
    parameters: [],
    returns: 'a list of mappings with name, problem and resolved, the text for its end',
    examples: [['agent_get_problems()', '[]']],
    needs: 'host',
    ask: (_given, { cluster }) => cluster.agentProblems(),
  }),
  defineFunction({
    name: 'agent_get_crashes',
    group: 'gossip',
    summary: "Lists the agent's latest crash and those in the 24 hours before it, newest first.",
    parameters: [],
    returns: 'a list of mappings with age_seconds and cause; empty a day after the latest crash',
    examples: [['agent_get_crashes()', '[]']],
    needs: 'host',
    ask: (_given, { cluster }) => cluster.agentCrashes(),
  }),
  defineFunction({
    name: 'agent_get_reboots',
    group: 'gossip',
    summary: "Lists the host's last reboot, if the agent also ran before it.",
    parameters: [],
    returns:
      'a list with at most one mapping: shutdown (clean, unclean or unknown), text, age_seconds, and known_seconds since the agent noticed it',
    examples: [['agent_get_reboots()', '[]']],
    needs: 'host',
    ask: (_given, { cluster }) => cluster.agentReboots(),
  }),
  defineFunction({
    name: 'handlers_get_failed',
    group: 'gossip',
    summary: 'Lists the pack handlers whose last run failed or whose files are invalid.',
    parameters: [],
    returns:
      'a list of strings, each naming a handler and its error; missing until a handler has run',
    examples: [['handlers_get_failed()', "['mail.mail: connect ECONNREFUSED 127.0.0.1:25']"]],
    needs: 'host',
    ask: (_given, { cluster }) => cluster.failedHandlers(),
  }),
  defineFunction({
    name: 'hosting_driver_is_active',
    group: 'hosting',
    summary: 'Whether the node runs on a given hosting provider, hypervisor or container type.',
    parameters: [
      {
        name: 'driver_name',
        kind: 'text',
        help: 'For example ec2, azure, kvm, docker-container or physical; on-premise if there is no provider.',
      },
    ],
    returns: 'True or False',
    examples: [["hosting_driver_is_active('ec2')", 'False']],
    needs: 'host',
    ask: (given, { cluster }) => cluster.isHostingDriverActive(given.driver_name),
  }),
];

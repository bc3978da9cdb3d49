import type { PackFileText } from './pack-revision';

export const STARTER_KINDS = [
  'check',
  'detector',
  'service',
  'rule',
  'generator',
  'metric-rule',
  'pack',
] as const;

export type StarterKind = (typeof STARTER_KINDS)[number];

interface Starter {
  readonly title: string;
  readonly purpose: string;
  /** The proposed name of the definition. */
  readonly name: string;
  /** Texts by their path in the pack. The first is opened. None changes a host as it is. */
  files(name: string): Readonly<Record<string, string>>;
}

export const STARTERS: Readonly<Record<StarterKind, Starter>> = {
  check: {
    title: 'Check',
    purpose: 'Alerts when a condition on a node is true.',
    name: 'memory',
    files: (name) => ({
      [`checks/${name}.yaml`]: `summary: Memory usage
# Remove this line to run the check on all nodes.
if_group: linux
# Type {{ to list the values that a node collects.
warning_if: "{{collector.memory.phys_used}} > 90"
critical_if: "{{collector.memory.phys_used}} > 97"
ok_output: "{{collector.memory.phys_used}} % of the memory is used"
for: 5m
`,
    }),
  },
  detector: {
    title: 'Detector',
    purpose: 'Puts nodes in groups while a condition is true.',
    name: 'multi-core',
    files: (name) => ({
      [`detectors/${name}.yaml`]: `summary: Nodes with several CPUs
# Preview changes lists the nodes that match. A condition that inspects the
# host, such as file_exists('/etc/shop.conf'), is evaluated after deployment.
if: "{{collector.system.cpu_count}} > 1"
groups: ["${name}"]
`,
    }),
  },
  service: {
    title: 'Service',
    purpose: 'Names the nodes that provide a service, for DNS and templates.',
    name: 'shop',
    files: (name) => ({
      [`roles/${name}.yaml`]: `summary: Web shop
# The nodes in this group are its members.
group: "${name}"
# A member is healthy while something listens on this port. To use a check
# instead, add healthy_if: "{{checks.PACK.CHECK.state}} == 'ok'"
port: 8080
`,
    }),
  },
  rule: {
    title: 'Compliance rule',
    purpose: 'Audits or enforces the state of files, packages, users and more.',
    name: 'accounts',
    files: (name) => ({
      [`compliance/${name}.yaml`]: `summary: Account files
if: "is_in_group('linux')"
# audit only reports differences. enforce also remediates them.
mode: audit
rules:
  # Press Ctrl+Space after "- " to list the rule types.
  - name: passwd-permissions
    title: Only root can change /etc/passwd
    file-rights:
      file: /etc/passwd
      owner: root
      permissions: "0644"
`,
    }),
  },
  generator: {
    title: 'Generator',
    purpose: 'Keeps a file on each node equal to a rendered template.',
    name: 'node-info',
    files: (name) => ({
      [`generators/${name}.yaml`]: `summary: Node information
if: "is_in_group('linux')"
# audit only reports differences. enforce writes the file, on hosts that allow it.
mode: audit
path: /etc/${name}.conf
# Edit the content in generators/templates/${name}.tpl.
template: ${name}.tpl
`,
      [`generators/templates/${name}.tpl`]: `{# Preview changes shows what each node renders. #}
{# To list a service: {% for member in service_members('shop') %} … {% endfor %} #}
os = {{ collector.system.os.name }}
{% if collector.system.cpu_count > 1 %}
workers = {{ collector.system.cpu_count }}
{% endif %}
`,
    }),
  },
  'metric-rule': {
    title: 'Metric rule',
    purpose: 'Alerts on a PromQL query across the fleet.',
    name: 'fleet-memory',
    files: (name) => ({
      [`rules/${name}.yaml`]: `groups:
  - name: ${name}
    rules:
      - alert: FleetMemoryHigh
        expr: avg(memory_phys_used) > 90
        for: 10m
        labels:
          severity: warning
`,
    }),
  },
  pack: {
    title: 'Pack',
    purpose: 'An empty pack with its pack.yaml.',
    name: '',
    files: () => ({}),
  },
};

export function starterFiles(kind: StarterKind, pack: string, name: string): PackFileText[] {
  return Object.entries(STARTERS[kind].files(name)).map(([file, text]) => ({
    path: `${pack}/${file}`,
    text,
  }));
}

/** Every new pack needs this file. */
export function starterManifest(pack: string): PackFileText {
  const text = `name: ${pack}\nversion: 1.0.0\nsummary: Custom definitions\n`;
  return { path: `${pack}/pack.yaml`, text };
}

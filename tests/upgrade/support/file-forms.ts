/** A kind of file that users write. `«pool default»` marks a value that the generator varies. */
export interface FileForm {
  readonly kind: string;
  /** The first release that reads it. */
  readonly since: number;
  /** `ID` is the name of the sample. */
  readonly path: string;
  readonly texts: readonly string[];
  /** Other files of its pack. */
  readonly beside?: Readonly<Record<string, string>>;
}

const NAMES = ['user', 'at_least', 'version', 'labels', 'refused', 'settings', 'pattern', 'limit'];
const list = (text: string): string[] => text.trim().split(/\s*(?:\n|¦)\s*/);

export const VALUES: Readonly<Record<string, readonly string[]>> = {
  number: list('.5 ¦ 0.50 ¦ 1e3 ¦ 5. ¦ +2 ¦ 007 ¦ 0x10 ¦ 0o17 ¦ -1.0 ¦ 1_000 ¦ 90%'),
  integer: list('2 ¦ 2.0 ¦ +3 ¦ 03 ¦ 0x4 ¦ 1e1 ¦ 0o5 ¦ 0'),
  status: list('204 ¦ 200.0 ¦ 2e2 ¦ 0200 ¦ 2xx ¦ 200-299 ¦ 301'),
  boolean: list('true ¦ false ¦ True ¦ yes ¦ no ¦ off ¦ 1'),
  duration: list('90s ¦ 5m ¦ 5 min ¦ 1h30m ¦ 1.5h ¦ 120 ¦ 120.0 ¦ 6e2 ¦ 1d'),
  text: list(`shop ¦ Café 2 ¦ 1.10 ¦ 007 ¦ 42 ¦ 1e3 ¦ a#b ¦ it's ¦ no ¦ 12:30 ¦ 2026-01-01
    !web ¦ !unsafe "a" ¦ !!str 5 ¦ &a shop`),
  name: NAMES,
  event: list('group ¦ compliance ¦ node'),
  group: list('db ¦ web & !db ¦ web|db ¦ !web ¦ 007 ¦ * ¦ Web'),
  mode: list('0644 ¦ 644 ¦ 0o644 ¦ 2775 ¦ 0600'),
  condition: list(`True ¦ 1e3 > .5 ¦ is_in_group('web') ¦ not file_exists('/a')
    "{{collector.memory.phys_used}} > 90" ¦ "{{collector.memory.swapcached}} > 1"
    "{{collector.memory.hugepages_total}} > 1" ¦ "{{collector.memory.phys_usd}} > 1"
    within_hours('08:00', '18:00', 'PST')`),
  pattern: list(String.raw`ERROR|FATAL ¦ \<error\> ¦ \bERROR\b ¦ (?i)error ¦ ERROR|variable $user
    a\nb ¦ /api/i ¦ C:\data ¦ 0x80070005 ¦ 500 ¦ ^.{0,20}$ ¦ ^[^E]*$ ¦ .* ¦ !important failure
    &error failed ¦ error #1205 ¦ a{,3}b ¦ [[:alpha:]]+ ¦ échec\w ¦ [\w-]+ ¦ a[\w-.] ¦ \<?a ¦ {,3}`),
  source: list('/var/log/a b.log ¦ /var/log/*.log ¦ cron ¦ getty@tty1.service ¦ container:web'),
  zone: list('UTC ¦ PST ¦ EST ¦ CET ¦ BST ¦ US/Pacific ¦ Etc/GMT+5 ¦ europe/paris ¦ +02:00'),
  schedule: list('@daily ¦ */5 * * * * ¦ 0 9 * * MON-FRI ¦ 0 0 1 1 *'),
  time: list('2026-03-29 02:30 ¦ 2026-01-04T02:00:00Z ¦ 2026-01-04 ¦ 2026-01-04 2:00'),
  url: list('http://[::1]:8080/ ¦ https://example.org/a?b=1#c ¦ example.org ¦ http://a_b/a b'),
  assertion: list(`regions = EU,US ¦ dataDir = /var/lib/shop/ ¦ listen = [::]:443 ¦ a[0].size < 1e3
    status != DOWN|FAILED ¦ $..status = UP ¦ version = 1.10 ¦ name = "a b" ¦ ready`),
};

export const FORMS: readonly FileForm[] = [
  {
    kind: 'manifest',
    since: 1,
    path: 'packs/ID/pack.yaml',
    texts: [
      `
name: ID
version: 1.0.0
summary: «text Shop»
keywords:
  - «text shop»`,
    ],
  },
  {
    kind: 'check',
    since: 1,
    path: 'packs/ID/checks/a.yaml',
    texts: [
      `
summary: «text Load»
enabled: «boolean true»
if_group: «group web»
interval: «duration 30s»
attempts: «integer 2»
variables:
  user: «number 1»
critical_if: «condition 1 > 2»
ok_output: «text fine»`,
      `
summary: Plugin
timeout: «duration 5s»
run:
  - /bin/true
  - «text a»`,
      `
check:
  display_name: «text Load»
  if_group: «group web»
  critical_if: «condition 1 > 2»`,
    ],
  },
  {
    kind: 'watch',
    since: 3,
    path: 'packs/ID/watches/a.yaml',
    texts: [
      `
summary: Errors
log:
  source: /var/log/a.log
  pattern: «pattern ERROR»
  exclude:
    - «pattern healthcheck»`,
      `
summary: «text Errors»
log:
  source: «source cron»
  pattern: «pattern ERROR»
  ignore_case: «boolean true»
  count: «integer 1»
  window: «duration 5m»`,
      `
summary: Workers
if_group: «group web»
running:
  for: «duration 15s»
  processes:
    - «text cron»
  commands:
    - «pattern worker»`,
    ],
  },
  {
    kind: 'parameters',
    since: 1,
    path: 'packs/ID/parameters.yaml',
    texts: [
      `
«name size»:
  type: float
  help: Size.
  default: «number 1»
  max: 1e4`,
      `
«name size»:
  type: string
  help: «text Name.»
  default: «text a»
hosts:
  type: strings
  help: Hosts.
  default:
    - «text a»`,
    ],
  },
  {
    kind: 'overrides',
    since: 3,
    path: 'packs/ID/parameter-overrides.yaml',
    beside: {
      'parameters.yaml': [
        ...NAMES.map((name) => `${name}: { type: float, default: 1, help: A. }`),
        'owner: { type: string, default: a, help: A. }',
      ].join('\n'),
    },
    texts: [
      `
groups:
  «name web»:
    «name user»: «number 2»
nodes:
  db-1:
    at_least: «number 2»
    owner: «text b»`,
    ],
  },
  {
    kind: 'detector',
    since: 1,
    path: 'packs/ID/detectors/a.yaml',
    texts: [
      `
summary: «text Shop»
if: «condition 1 > 2»
interval: «duration 30s»
groups:
  - «text shop»`,
    ],
  },
  {
    kind: 'role',
    since: 1,
    path: 'packs/ID/roles/a.yaml',
    texts: [
      `
summary: «text Shop»
group: «group web»
healthy_if: «condition 1 > 2»`,
    ],
  },
  {
    kind: 'dashboard',
    since: 1,
    path: 'packs/ID/dashboards/a.yaml',
    texts: [
      `
title: «text Memory»
if_group: «group web»
panels:
  - title: «text Usage»
    series:
      - metric: memory.phys_used
        name: «text used»`,
    ],
  },
  {
    kind: 'rule',
    since: 1,
    path: 'packs/ID/compliance/a.yaml',
    texts: [
      `
summary: Files
if: «condition 1 > 2»
rules:
  - name: «text a»
    file-line:
      file: /etc/a
      line: «text a»
      owner: «text root»
      group: «integer root»
      permissions: «mode "0644"»
      present: «boolean true»`,
      `
summary: System
rules:
  - sysctl:
      key: vm.swappiness
      value: «number 1»
  - package:
      packages: [cron]
      at_least: «number "1"»
  - user:
      name: «text shop»
      uid: «integer 900»
  - sshd:
      settings:
        MaxAuthTries: «integer 3»
  - cron-job:
      name: a
      command: /bin/true
      schedule: «schedule 0 3 * * *»`,
    ],
  },
  {
    kind: 'generator',
    since: 1,
    path: 'packs/ID/generators/a.yaml',
    beside: { 'generators/templates/a.tpl': 'a\n' },
    texts: [
      `
summary: «text Backends»
if: «condition 1 > 2»
interval: «duration 30s»
path: /etc/a
template: a.tpl
command:
  - /bin/true
  - «text reload»`,
    ],
  },
  {
    kind: 'handler',
    since: 1,
    path: 'packs/ID/handlers/a.mjs',
    texts: [
      `
export default {
  name: 'a',
  summary: \`«text Records.»\`,
  on: [\`«event check»\`],
  timeoutMs: «integer 1000» * 1,
  handle: async () => 'done',
};`,
    ],
  },
  {
    kind: 'SNMP profile',
    since: 3,
    path: 'packs/ID/devices/a.yaml',
    texts: [
      `
summary: «text Supplies»
if_object_id: [1.3.6.1.4.1.9]
columns:
  «name level»: 1.3.6.1.2.1.43.11.1.1.9
name: "{{item.index}}"
attempts: «integer 2»
metrics:
  «name supply_level»:
    value: «number "1"»
    unit: percent
    title: «text Level»
warning_if: «condition 1 > 2»`,
    ],
  },
  {
    kind: 'monitor',
    since: 2,
    path: 'server/monitors/targets/ID.yaml',
    texts: [
      `
type: http
target: «url https://example.org/»
contains: «text ok»
interval: «duration 1m»
group: «group web»
expect: «status "200"»`,
      `
type: http
target: https://example.org/
json:
  - «assertion status = UP»`,
      `
type: heartbeat
schedule: «schedule 30 3 * * *»
timezone: «zone Europe/Paris»
grace: «duration 1h»`,
    ],
  },
  {
    kind: 'metric rule',
    since: 2,
    path: 'server/ID/rules/a.yaml',
    texts: [
      `
groups:
  - name: «text fleet»
    interval: «duration 30s»
    rules:
      - alert: High
        expr: avg(memory_phys_used) > «number 85»
        for: «duration 10m»
        labels:
          pattern: «text a»`,
    ],
  },
  {
    kind: 'alerting.yaml',
    since: 3,
    path: 'alerting/ID.yaml',
    texts: [
      `
channels:
  - name: ops
    type: webhook
    settings:
      address: «url https://example.org/»
    send_resolved: «boolean true»
    hourly_limit: «integer 12»
routes:
  - name: «text All»
    match:
      group: «group db»
    hours:
      weekdays: [MO]
      from: 08:00
      until: 18:00
      timezone: «zone Europe/Paris»
    steps:
      - channels: [ops]
silences:
  - reason: «text Patching»
    match: { group: db }
    start: «time 2026-01-04 02:00»
    timezone: «zone Europe/Paris»
    repeat: FREQ=WEEKLY;BYDAY=SU
    duration: «duration 2h»`,
    ],
  },
  {
    kind: 'agent.yaml',
    since: 1,
    path: 'agent/ID.yaml',
    texts: [
      `
name: «text web-1»
groups:
  - «text web»
gossip:
  enabled: «boolean false»
collectors:
  «name memory»:
    interval: «duration 30s»`,
      `
dns:
  port: «integer 5353»
  ports:
    «name web»: «integer 80»`,
      `
alerts:
  after: «duration 2m»
  channels:
    ops: ntfy://ntfy.example.org/ops
  routes:
    - group: «group db»
      to: [ops]
      hours:
        weekdays: [MO]
        from: "08:00"
        until: "18:00"
        timeZone: «zone Europe/Paris»`,
    ],
  },
];

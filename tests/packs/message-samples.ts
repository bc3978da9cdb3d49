const SHOP = 'https://shop.example.org/';
const slow = (name: string) => ({
  name: [name],
  text: [`${name} is slow (2.4 s, 1 s or more)`, `${name} is not slow`],
});
const down = (name: string, problem: string) => ({
  name: [name],
  text: [`${name} is down (${problem})`, `${name} is up`],
});
const finding = (name: string, problem: string, healthy: string) => ({
  name: [name],
  text: [`${name} ${problem}`, `${name} ${healthy}`],
});
const unit = { name: ['billing.service'] };
const rule = {
  name: ['baseline.accounts: Only root has UID 0 (account toor)'],
  item_title: ['Only root has UID 0'],
  subject: ['account toor'],
  state: ['drifted', 'compliant'],
  detail: ['line 28 of /etc/passwd (account toor): expected no such line, found "toor:x:0:0::/:"'],
};

/** By check, pack or `*`, then by field: its value in a failure and, if different, when healthy. */
export const SAMPLES = {
  '*': {
    problem: ['connection refused'],
    latency_ms: [0.4],
    version: ['7.0.15'],
    connections: [97, 12],
    max_connections: [100],
    connections_percent: [97, 12],
    files_percent: [97, 3],
    memory_percent: [98, 40],
    '%idle': [2, 80],
    phys_used: [97, 41],
    pct_used: [100, 40],
    missing_permission: ['the monitoring account cannot read the replication status'],
  },
  apache: { idle_workers: [0, 48], busy_workers: [150, 2] },
  azure: { events: [['Reboot at 14:00 UTC']] },
  'linux.error-output': {
    ...unit,
    per_minute: [20, 0],
    source: ['journalctl -u billing.service'],
    usual_range: [[0, 0.5]],
  },
  'linux.timer-run-time': {
    ...unit,
    run_seconds: [360, 0],
    runs: [10],
    period_seconds: [60],
    usual_range: [[0, 12]],
  },
  'postfix.backlog': { name: ['Postfix'], queued: [640, 3], usual_range: [[0, 14]] },
  'rabbitmq.backlog': { name: ['orders'], messages: [3_300, 0], usual_range: [[0, 14]] },
  'redis.backlog': {
    name: ['jobs'],
    product: ['Redis'],
    length: [3_300, 0],
    usual_range: [[0, 14]],
  },
  'webserver.success-ratio': {
    name: ['/var/log/nginx/access.log'],
    server: ['nginx'],
    success_percent: [0, 97],
    successes_per_minute: [0, 230],
    usual_range: [[94, 99]],
  },
  'webserver.traffic': {
    name: ['nginx'],
    requests_per_minute: [0, 240],
    usual_range: [[210, 260]],
  },
  'dns.answers': down('example.org', 'no response'),
  'dns.slow': slow('example.org'),
  docker: { name: ['shop'], engine: ['Docker'], running: [4], memory_used_percent: [95] },
  'docker.containers': { name: ['shop'], text: ['exited with code 1', 'is running'] },
  'docker.engines': {
    name: ['Podman'],
    text: [
      'Podman is not responding: /run/podman/podman.sock timed out',
      'Podman is up, version 4.3.1',
    ],
  },
  haproxy: {
    connections_used_percent: [97, 12],
    name: ['web/h2'],
    text: ['server web/h2 is down', 'server web/h2 is up'],
  },
  'http.answers': down(SHOP, 'HTTP 502'),
  'http.slow': slow(SHOP),
  ipmi: { name: ['PS2 Status'], text: ['Power Supply AC lost', 'no fault'] },
  linux: {
    name: ['/data'],
    conntrack_percent: [97, 3],
    full_in_hours: [9],
    files_pct_used: [100, 4],
    load5: [16, 1],
    cpu_count: [2],
    recent_oom_kills: [2],
    read_only: [true, false],
    reasons: [['kernel 6.1.0-28 is installed']],
    pending: [14],
    security: [3],
  },
  'linux.crash-loops': { ...unit, cause: ['exit code 1'] },
  'linux.cron-jobs': { name: ['/opt/backup'], crontab: ['/etc/cron.d/backup'], line: [3] },
  'linux.enabled-units': { name: ['logrotate.timer'], deleted_units: [[]] },
  'linux.failed-units': { ...unit, cause: ['killed by signal 9'] },
  'linux.frozen': { ...unit, text: ['billing.service is frozen: its process is suspended'] },
  'linux.fstab': { name: ['/data'], problem: ['unmounted'] },
  'linux.links': { name: ['eth1'], carrier: [false, true] },
  'linux.thin-pools': {
    name: ['vg0/pool'],
    mode: ['rw'],
    data_percent: [96, 40],
    metadata_percent: [20],
  },
  'linux.listeners': {
    name: ['tcp/8080'],
    item_title: ['port 8080'],
    text: ['port 8080 of shop.service is open'],
    missing: [{ 'tcp/8080': 'shop.service is running, but no longer listens on port 8080' }],
  },
  'linux.service-programs': {
    name: ['supervisor.service/mailer'],
    item_title: ['mailer'],
    text: ['mailer is running in supervisor.service'],
    missing: [
      {
        'supervisor.service/mailer':
          'mailer is no longer running in supervisor.service: Supervisor reports FATAL',
      },
    ],
  },
  'linux.user-services': {
    name: ['alice/shop.service'],
    text: ['the user service alice/shop.service is running'],
    missing: [
      { 'alice/shop.service': 'the user service alice/shop.service is enabled but not running' },
    ],
  },
  'linux.mounts': { unreachable: [true], declared: [['/data']] },
  'linux.unclean-reboot': {
    text: ['rebooted after a kernel panic: sysrq triggered crash; see /sys/fs/pstore/dmesg-erst-1'],
  },
  'linux.packages': {
    name: ['dpkg'],
    problem: ['package shop is half-configured; run dpkg --configure -a'],
  },
  'linux.privileges': {
    name: ['sudo:deploy:3fa2c1'],
    text: ['deploy may run any command as root with sudo (/etc/sudoers.d/deploy)'],
  },
  'linux.reloads': { ...unit, cause: ['failed to reload and still uses its old configuration'] },
  'linux.resolver': {
    name: ['DNS'],
    text: [
      'DNS lookups fail: name server 10.0.0.2 does not answer',
      'DNS queries are answered by 10.0.0.2',
    ],
  },
  'linux.restart-required': { ...unit, file: ['/usr/lib/libssl.so.3'], fix: ['restart'] },
  'linux.services': {
    ...unit,
    declared_services: [['billing.service']],
    deleted_units: [[]],
    causes: [{ 'billing.service': 'killed by signal 9' }],
  },
  'linux.temperatures': { name: ['CPU 0'], celsius: [101, 45], critical_celsius: [100] },
  'linux.tmpfs': { name: ['/run'], files_pct_used: [1] },
  mdraid: { name: ['md0'], text: ['md0 has 1 of 2 disks', 'md0 has all its disks'] },
  memcached: { curr_connections: [97, 12] },
  mongodb: { name: ['db-2:27017'], text: ['DOWN', 'SECONDARY'], replica_lag: [900, 0] },
  'mongodb.replication-sources': { name: ['replica set'], text: ['replica set shop'] },
  mysql: {
    product: ['MariaDB'],
    threads_connected: [97, 12],
    wsrep_cluster_size: [3],
    name: ['default'],
    lag_seconds: [900, 0],
  },
  'mysql.corruption': { name: ['shop.scores'], text: ['is corrupt, according to the error log'] },
  'mysql.locks': {
    lock_wait: [
      '9 sessions wait in shop for row locks, blocked by connection 8 (app, idle in transaction)',
    ],
  },
  'mysql.replication': { running: [0, 1] },
  'mysql.replication-sources': { text: ['replication channel default from db-2:3306'] },
  'mysql.sequences': {
    name: ['shop.orders.id'],
    text: [97, 60].map(
      (used) => `column shop.orders.id (int) is at ${used} % of its limit of 2147483647`,
    ),
  },
  'mysql.writes': { name: ['read_only'] },
  nginx: { dropped_per_second: [3] },
  nut: {
    name: ['rack'],
    alarm: ['No battery installed!', ''],
    load_percent: [110, 40],
    power: ['is on battery and the battery is low', 'is on mains power'],
  },
  openports: { name: ['tcp/8080'], process: ['python3'] },
  postfix: { queued: [2400, 0], deferred: [2300, 0], corrupt: [0], waiting_seconds: [900] },
  postgresql: {
    standby_lag_seconds: [900, 0],
    name: ['replica_1'],
    retained_bytes: [21e9, 1e8],
    oldest_transaction_seconds: [7200, 0],
    xid_age: [1.9e9, 2e8],
  },
  'postgresql.corruption': {
    name: ['postgresql:5432/base/5/16384'],
    repaired: [false, true],
    error: ['invalid page in block 0 of relation base/5/16384'],
  },
  'postgresql.locks': {
    lock_wait_seconds: [130, 0],
    lock_wait: [
      '9 sessions wait for locks in shop (ALTER), blocked by PID 80 (app, idle in transaction)',
    ],
  },
  'postgresql.sequences': {
    name: ['shop.ids'],
    text: [97, 60].map(
      (used) => `PostgreSQL sequence shop.ids is at ${used} % of its limit of 2147483647`,
    ),
  },
  'postgresql.reloads': {
    name: ['postgresql:5432'],
    reload_problem: ['invalid value for parameter "work_mem"'],
  },
  'postgresql.writes': {
    name: ['postgresql:5432'],
    standby: [false],
    write_problem: ['default_transaction_read_only is on'],
  },
  programs: { name: ['orders'], text: ['orders exited with code 1', 'orders returned metrics'] },
  prometheus: down('127.0.0.1:9100', 'connection refused'),
  'proxmox.backup-age': finding(
    'VM 100',
    '(web) has no recorded backup to pbs; one was due at 2026-01-01 02:00 UTC',
    '(web) was last backed up to pbs at 2026-01-02 02:10 UTC',
  ),
  'proxmox.backup-coverage': finding(
    'VM 100',
    '(web) is in no enabled backup job; add it to one, or tag it no-backup',
    '(web) is in a backup job',
  ),
  'proxmox.backups': {
    name: ['VM 100'],
    text: [
      'the backup of VM 100 (web) to pbs failed at 2026-01-01 02:10 UTC: no space left',
      'VM 100 (web) was backed up at 2026-01-02 02:10 UTC',
    ],
  },
  'proxmox.guests': finding(
    'VM 100',
    '(web) did not start when the host booted',
    '(web) is running',
  ),
  'proxmox.quorum': {
    name: ['quorum'],
    text: [
      'Proxmox cluster lab has no quorum, with 1 of 3 nodes online',
      'Proxmox cluster lab has quorum, with 3 of 3 nodes online',
    ],
  },
  'proxmox.replication': finding(
    'replication 100-0',
    'to pve2 failed: no space left',
    'to pve2 is on schedule',
  ),
  'proxmox.storage': {
    ...finding('storage nas', 'is 96 % full', 'is 40 % full'),
    percent: [96, 40],
  },
  'proxmox.thin-pools': finding(
    'thin pool pve/data',
    'is 40 % full, and its metadata 97 %',
    'is 40 % full, and its metadata 3 %',
  ),
  rabbitmq: { memory_alarm: [1], disk_alarm: [0], name: ['orders'], messages: [120_000, 3] },
  'rabbitmq.cluster': {
    name: ['rabbit@mq-2'],
    text: ['rabbit@mq-2 is stopped or unreachable', 'rabbit@mq-2 is running'],
  },
  redis: { connected_clients: [9700, 12], maxclients: [10_000], master: ['10.0.0.5:6379'] },
  'redis.replication-sources': { name: ['replica'], text: ['10.0.0.5:6379'] },
  'redis.writes': { write_problem: ['clients write to a read-only replica'] },
  smart: {
    name: ['S4EV1234'],
    device: ['sda'],
    text: ['sda failed its self-assessment', 'sda is healthy'],
  },
  sshd: { failed_logins_per_minute: [42, 0], ports: [22] },
  'system.agent': {
    name: ['Raft in paris'],
    problem: ['Raft in paris has no leader'],
    resolved: ['Raft in paris is no longer failing'],
  },
  'system.collectors': { name: ['redis'], problem: ['Redis denied access (incorrect password)'] },
  'system.crashes': { count: [2], cause: ['it ran out of heap memory'] },
  'system.handlers': { name: ['mail.mail'], detail: ['connection refused'] },
  'system.rules': {
    ...rule,
    name: ['shop.web: nginx is enabled'],
    detail: ['nginx: expected enabled, found disabled'],
  },
  'system.security': rule,
  'tcp.answers': down('db-2:5432', 'connection refused'),
  'tcp.slow': slow('db-2:5432'),
  'tls.answers': down('shop.example.org:443', 'connection refused'),
  'tls.certificates': {
    name: ['shop.example.org:443'],
    text: ['the certificate has expired', 'valid for at least 21 days'],
  },
  'webserver.certificates': {
    server: ['nginx'],
    name: ['/etc/ssl/shop.pem'],
    status: ['(shop.example.org) expires in 2 days', '(shop.example.org) expires in 89 days'],
  },
  'webserver.errors': {
    server: ['nginx'],
    name: ['/var/log/nginx/access.log'],
    errors: [80, 0],
    requests: [100],
    stalled: [''],
  },
  'webserver.reloads': { name: ['nginx'], problem: ['an error in /etc/nginx/nginx.conf:12'] },
  'windows.disks': { name: ['C:'] },
  'windows.services': { name: ['Spooler'] },
  zfs: { name: ['tank'], used_percent: [96, 40], text: ['tank is degraded', 'tank is online'] },
};

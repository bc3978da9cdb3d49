import type { Fault } from './support/fault';
import { backend, install, startLoop, stopLoop } from './support/scripts';

const PSQL = 'runuser -u postgres -- psql -v ON_ERROR_STOP=1';

function psql(...statements: string[]): string {
  return `${PSQL} ${statements.map((statement) => `-c "${statement}"`).join(' ')}`;
}

function mariadb(statements: string): string {
  return `mariadb shop -e "${statements}"`;
}

/** Leaves a client idle after its statements, until its file in `/run` is removed. */
function hold(client: string, statements: string): string {
  const flag = `/run/${client === PSQL ? 'postgresql' : 'mariadb'}.hold`;
  return `touch ${flag}
    ( (echo "${statements};"; while [ -e ${flag} ]; do sleep 1; done) | ${client}) >/dev/null 2>&1 &
    sleep 5`;
}

function inBackground(count: number, command: string): string {
  return `for n in $(seq ${count}); do ${command} </dev/null >/dev/null 2>&1 & done; sleep 2`;
}

const LOGIN = 'runuser -u postgres -- createuser --role=pg_monitor root';
const MARIADB = `${install('mariadb-server')}
  mariadb -e 'create database if not exists shop; create table if not exists shop.orders (id int auto_increment primary key, paid int) select 0 as paid'`;

const BLOCKED_MIGRATION = {
  prepare: psql('create table orders (id int)'),
  cause: [
    hold(PSQL, 'begin; select from orders'),
    inBackground(1, psql('alter table orders add note text')),
    inBackground(20, psql('select from orders')),
  ].join('\n'),
  repair: 'rm /run/postgresql.hold',
  check: 'postgresql.locks',
};

const READ_LOCK = {
  prepare: MARIADB,
  cause: `${hold('mariadb', 'flush tables with read lock')}
    ${inBackground(30, mariadb('insert into orders values ()'))}`,
  repair: 'rm /run/mariadb.hold',
};

const HBA = '/etc/postgresql/17/main/pg_hba.conf';
const STANDBY = `pg_createcluster 17 standby -p 5440 -- --no-sync; rm -r /var/lib/postgresql/17/standby
  runuser -u postgres -- pg_basebackup -p 5432 -N -c fast -R -D /var/lib/postgresql/17/standby
  systemctl start postgresql@17-standby`;

const ARCHIVE = {
  prepare: `install -d -o postgres /srv/wal
    printf "archive_mode = on\\narchive_command = 'touch /srv/wal/%%f'\\n" >/etc/postgresql/17/main/conf.d/archive.conf
    systemctl restart postgresql@17-main`,
  cause: `chmod 500 /srv/wal; ${psql("select pg_create_restore_point('a')", 'select pg_switch_wal()')}`,
  repair: 'chmod 700 /srv/wal',
};

/** Proxies port 8180, which has an access log, and port 8181, which has none. */
function caddySites(logged: number, unlogged: number): string {
  return `printf ':8180 {\\nlog {\\noutput file /var/log/caddy/access.log\\n}\\nreverse_proxy 127.0.0.1:${logged}\\n}\\n:8181 {\\nreverse_proxy 127.0.0.1:${unlogged}\\n}\\n' >/etc/caddy/Caddyfile
    systemctl reload caddy`;
}

const [OPEN, CLOSED] = [8188, 8189];
const CADDY = [
  install('caddy'),
  backend('wiki', OPEN),
  caddySites(OPEN, OPEN),
  startLoop('readers', "curl -s '127.0.0.1:818[0-1]/'"),
].join('\n');

const FAULTS: readonly Omit<Fault, 'round'>[] = [
  {
    id: 'postgresql-blocked',
    host: 'h3',
    ...BLOCKED_MIGRATION,
    text: /21 sessions wait .*ALTER TABLE.*possible blocker: PID \d+ \(postgres, idle in transaction/,
  },
  {
    id: 'postgresql-blocked-with-login',
    host: 'h5',
    ...BLOCKED_MIGRATION,
    prepare: `${LOGIN}; ${BLOCKED_MIGRATION.prepare}`,
    text: /21 sessions wait .*ALTER.*blocked by PID \d+ \(postgres, idle in transaction/,
  },
  {
    id: 'wal-archiving-fails',
    host: 'h3',
    ...ARCHIVE,
    check: 'postgresql.archiving',
    text: /cannot archive WAL file \w{24} \(archive command failed with exit code 1/,
  },
  {
    id: 'standby-rejected',
    host: 'h3',
    prepare: STANDBY,
    cause: `sed -i '1i local replication all reject' ${HBA}
      ${psql('select pg_reload_conf(), pg_sleep(1)', 'select pg_terminate_backend(pid) from pg_stat_replication')}`,
    repair: `sed -i 1d ${HBA}; ${psql('select pg_reload_conf()')}`,
    check: 'postgresql.replication',
    text: /postgresql:5440 is not connected to its primary.*pg_hba\.conf rejects/,
  },
  {
    id: 'sequence-exhausted',
    host: 'h3',
    prepare: psql('create table events (id serial)'),
    cause: `${psql("select setval('events_id_seq', 2147483647)")}
      ${startLoop('events', `sleep 4; ${psql('insert into events default values')}`)}`,
    repair: `${psql('alter table events alter id type bigint', 'alter sequence events_id_seq as bigint')}
      ${stopLoop('events')}
      ${startLoop('forget', 'sleep 20; opsbro monitoring forget postgres.events_id_seq && break')}`,
    // Without a login, the repair is not visible.
    isForgotten: true,
    check: 'postgresql.sequences',
    item: 'events_id_seq',
    text: /events_id_seq has reached its limit of 2147483647/,
  },
  {
    id: 'sequence-outgrows-column',
    host: 'h5',
    prepare: `${LOGIN} || :
      ${psql('create sequence ids', "create table events (id int default nextval('ids'))")}`,
    cause: psql("select setval('ids', 2100000000)", 'checkpoint'),
    repair: psql('alter table events alter id type bigint'),
    check: 'postgresql.sequences',
    item: 'postgres.ids',
    text: /97 % of its limit of 2147483647 \(events\.id, integer\)/,
  },
  {
    id: 'mariadb-read-lock',
    host: 'h2',
    ...READ_LOCK,
    check: 'mysql.locks',
    text: /30 sessions wait in shop for the global read lock.*connection \d+ \(root, idle\)/,
  },
  {
    id: 'mariadb-row-lock',
    host: 'h5',
    prepare: MARIADB,
    cause: `${hold('mariadb shop', 'begin; update orders set paid = 1')}
      ${startLoop('payments', mariadb('update orders set paid = 2'))}`,
    repair: `rm /run/mariadb.hold; ${stopLoop('payments')}`,
    check: 'mysql.locks',
    text: /row locks, blocked by connection \d+ \(root, idle in transaction\)/,
  },
  {
    id: 'auto-increment-near-end',
    host: 'h5',
    prepare: `${MARIADB}\n${mariadb('create table events (id int auto_increment primary key)')}`,
    cause: mariadb('insert into events values (2100000000)'),
    repair: mariadb('alter table events modify id bigint auto_increment'),
    check: 'mysql.sequences',
    item: 'shop.events.id',
    text: /shop\.events\.id \(int\) is at 97 %/,
  },
  {
    id: 'table-corrupt',
    host: 'h5',
    prepare: `${MARIADB}
      ${mariadb('create table scores (id serial) engine = MyISAM select seq as id from seq_1_to_5000')}`,
    cause: `${mariadb('flush tables scores; select count(*) from scores')}
      truncate -s 0 /var/lib/mysql/shop/scores.MYI
      ${startLoop('scores', `sleep 4; ${mariadb('insert into scores values ()')}`)}`,
    repair: `${mariadb('repair table scores use_frm')}; ${stopLoop('scores')}`,
    check: 'mysql.corruption',
    item: 'shop.scores',
    text: /shop\.scores .*corrupt/,
  },
  {
    id: 'caddy-502',
    host: 'h2',
    prepare: CADDY,
    cause: caddySites(CLOSED, OPEN),
    repair: caddySites(OPEN, OPEN),
    check: 'webserver.errors',
    item: '/var/log/caddy/access.log',
    text: /Caddy returned 5xx/,
  },
  {
    id: 'caddy-502-without-access-log',
    host: 'h3',
    prepare: CADDY,
    cause: caddySites(OPEN, CLOSED),
    repair: caddySites(OPEN, OPEN),
    check: 'webserver.errors',
    item: 'Caddy journal',
    text: /Caddy cannot reach its backend.*8189.*refused/,
  },
];

/** Services that respond, but do not work. */
export const SERVICE_FAULTS: readonly Fault[] = FAULTS.map((fault) => ({ ...fault, round: 3 }));

function briefly({ cause, repair }: { cause: string; repair: string }): string {
  return `${cause}\nsleep 35; ${repair}`;
}

/** Their counterparts for the host `routine`, none of which deserves a notification. */
export const SERVICE_ROUTINE = {
  prepare: [ARCHIVE.prepare, STANDBY, BLOCKED_MIGRATION.prepare, MARIADB, CADDY].join('\n'),
  steps: {
    'leader election': `( (echo 'select pg_advisory_lock(1);'; sleep 240) | ${PSQL}) >/dev/null 2>&1 &
      ( (echo "select get_lock('leader', 0);"; sleep 240) | mariadb) >/dev/null 2>&1 &
      sleep 3; ${inBackground(2, psql('select pg_advisory_lock(1)'))}
      ${inBackground(2, mariadb("select get_lock('leader', 300)"))}`,
    'short migration': briefly(BLOCKED_MIGRATION),
    'backup under a read lock': briefly(READ_LOCK),
    'short archive outage': briefly(ARCHIVE),
    'cycling sequence and large IDs': `${psql('create sequence turns maxvalue 3 cycle', "select nextval('turns') from generate_series(1, 6)")}
      ${mariadb('create table visits (id int unsigned auto_increment primary key) auto_increment = 2147483647')}`,
    'table maintenance': mariadb(
      'create table cache (id serial) engine = MyISAM; repair table cache; optimize table orders; drop table cache',
    ),
    'primary, MariaDB and Caddy restart': 'systemctl restart postgresql@17-main mariadb wiki caddy',
    'standby promotion': 'pg_ctlcluster 17 standby promote',
  },
};

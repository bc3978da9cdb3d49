import type { Fault } from './support/fault';
import type { Fleet, HostName } from './support/fleet';
import { install, service, site, startLoop, tlsSite, unit } from './support/scripts';

/** The longest learning time that the manual states. */
export const LEARNING_MS = 1_800_000;

/** Requests the host's site twice a second from the server's host. */
function visit(name: HostName) {
  return (fleet: Fleet) => {
    const url = `http://${fleet.host(name).address}/`;
    return fleet.act('h1', startLoop(`visit-${name}`, `curl -sm 0.4 ${url} ${url}`));
  };
}

function script(name: string, text: string): string {
  return `cat >/usr/local/bin/${name} <<'END'\n#!/bin/bash\n${text}\nEND\nchmod +x /usr/local/bin/${name}`;
}

function listen(port: string): string {
  return `perl -MIO::Socket -e '$s = IO::Socket::INET->new(LocalPort => ${port}, Listen => 9, ReuseAddr => 1); 1 while $s->accept'`;
}

function supervised(name: string, command: string): string {
  return `printf '[program:${name}]\\ncommand=${command}\\n' >/etc/supervisor/conf.d/${name}.conf; supervisorctl update`;
}

const PRIMARY = `${install('mariadb-server')}
  printf '[mysqld]\\nbind-address=0.0.0.0\\nlog-bin\\nserver-id=4\\n' >/etc/mysql/mariadb.conf.d/90-test.cnf
  systemctl restart mariadb
  mariadb -e "set sql_log_bin = 0; grant all on *.* to shop identified by 'secret'; set sql_log_bin = 1;
    create database if not exists shop; create table if not exists shop.orders (id int primary key)"`;

function replicate(fleet: Fleet): string {
  return `mariadb -e "change master to master_host = '${fleet.host('h4').address}', master_user = 'shop',
    master_password = 'secret', master_use_gtid = slave_pos; start slave"`;
}

const WEB_SYMPTOMS = ['webserver.success-ratio', 'webserver.traffic'];
const AS_USER = 'runuser -u ada -- env XDG_RUNTIME_DIR=/run/user/$(id -u ada) systemctl --user';

const FAULTS: readonly Omit<Fault, 'round'>[] = [
  {
    id: 'timer-hangs',
    host: 'h2',
    prepare: `echo >/srv/input
      ${unit('report.service', '[Service]', 'Type=oneshot', 'ExecStart=/bin/cat /srv/input')}
      ${unit('report.timer', '[Timer]', 'OnCalendar=minutely', 'AccuracySec=1s', '[Install]', 'WantedBy=timers.target')}
      systemctl enable --now report.timer`,
    cause: 'rm /srv/input; mkfifo /srv/input',
    repair: 'exec 3<>/srv/input; rm /srv/input; echo >/srv/input; exec 3>&-',
    check: 'linux.timer-run-time',
    isDelayed: true,
    text: /report\.service.*usually/,
  },
  {
    id: 'site-forbidden',
    host: 'h2',
    configure: visit('h2'),
    cause: 'chmod 700 /var/www/html',
    repair: 'chmod 755 /var/www/html',
    check: 'reachability.nginx',
    also: [...WEB_SYMPTOMS, 'linux.error-output'],
    text: /nginx responds on port 80 with HTTP 403 instead of HTTP 200/,
  },
  {
    id: 'consumer-stuck',
    host: 'h5',
    prepare: `${script('consumer', 'while :; do [ -e /run/consumer.stuck ] || redis-cli lpop jobs 100; sleep 1; done >/dev/null')}
      ${service('consumer', 'consumer')}`,
    configure: startLoop('producer', 'redis-cli rpush jobs a b c d'),
    cause: 'touch /run/consumer.stuck',
    repair: 'rm /run/consumer.stuck',
    check: 'redis.backlog',
    isDelayed: true,
    text: /list .*jobs.* growing/,
  },
  {
    id: 'firewall-closed',
    host: 'h3',
    configure: visit('h3'),
    cause: `nft 'table inet web { chain block { type filter hook input priority 0; iif != lo tcp dport 80 drop; }; }'`,
    repair: 'nft delete table inet web',
    check: 'reachability.nginx',
    also: WEB_SYMPTOMS,
    text: /nginx is unreachable on port 80.*so check the firewall/s,
  },
  {
    id: 'workers-die',
    host: 'h3',
    prepare: `${script('api', `${listen('9000')} &\necho $! >/run/api.worker\nexec sleep infinity`)}
      ${service('api', 'api')}`,
    cause: 'kill -9 $(cat /run/api.worker)',
    repair: 'systemctl restart api',
    check: 'linux.listeners',
    also: ['linux.service-programs'],
    text: /api\.service.*Forget/s,
  },
  {
    id: 'user-service-crashes',
    host: 'h3',
    prepare: `${install('libpam-systemd')}
      useradd -m ada; runuser -u ada -- mkdir -p ~ada/.config/systemd/user
      printf '[Service]\\nExecStart=/bin/sleep infinity\\n[Install]\\nWantedBy=default.target\\n' >~ada/.config/systemd/user/bot.service
      install -D /dev/null /var/lib/systemd/linger/ada
      systemctl start user@$(id -u ada); ${AS_USER} enable --now bot`,
    cause: 'pkill -SEGV -u ada sleep',
    repair: `${AS_USER} start bot`,
    check: 'linux.user-services',
    text: /bot\.service.*Forget/s,
  },
  {
    id: 'redirect-loop',
    host: 'h4',
    prepare: `rm /etc/nginx/sites-enabled/default; ${site('shop', 'listen 80; server_name _; root /var/www/html; index index.nginx-debian.html;')}`,
    configure: visit('h4'),
    cause: site('a-www', 'listen 80; server_name www.shop.example; return 301 /;'),
    repair: 'rm /etc/nginx/conf.d/a-www.conf; systemctl reload nginx',
    check: 'reachability.nginx',
    also: WEB_SYMPTOMS,
    text: /nginx responds on port 80 with HTTP 301 instead of HTTP 200/,
  },
  {
    id: 'supervisor-gives-up',
    host: 'h4',
    prepare: `${install('supervisor')}
      ${script('mailer', '[ -e /run/mailer.broken ] && exit 1\nexec sleep infinity')}
      ${supervised('mailer', '/usr/local/bin/mailer')}`,
    cause: 'touch /run/mailer.broken; kill $(supervisorctl pid mailer)',
    repair: 'rm /run/mailer.broken; supervisorctl start mailer',
    check: 'linux.service-programs',
    text: /mailer.*Forget/s,
  },
  {
    id: 'postgresql-rejects-everyone',
    host: 'h5',
    // The cluster was created in a chroot without /dev/shm.
    prepare: `${install('mariadb-server')}
      pg_conftool set dynamic_shared_memory_type posix; systemctl restart postgresql`,
    cause: 'chown root: /dev/shm/PostgreSQL.*',
    repair: 'chown postgres: /dev/shm/PostgreSQL.*',
    check: 'postgresql.answers',
    text: /could not open shared memory segment/,
  },
  {
    id: 'mariadb-blocks-client',
    host: 'h4',
    client: 'h5',
    prepare: PRIMARY,
    async configure(fleet) {
      // MariaDB counts errors only for an address that it has resolved.
      await fleet.act('h4', `echo '${fleet.host('h5').address} h5' >>/etc/hosts`);
      await fleet.act(
        'h5',
        `${script('shop', `while sleep 3; do [ -e /run/shop.paused ] || mariadb -h ${fleet.host('h4').address} -ushop -psecret --skip-ssl -e 'do 1'; done`)}
        ${service('shop', 'shop')}`,
      );
    },
    // A successful login in between would reset the count.
    cause: (fleet) =>
      fleet.act(
        'h5',
        `touch /run/shop.paused; sleep 1
        bash -c 'for n in $(seq 110); do head -c 4 </dev/tcp/${fleet.host('h4').address}/3306; done' >/dev/null
        rm /run/shop.paused`,
      ),
    repair: "mariadb -e 'flush local hosts'",
    check: 'reachability.mysql',
    also: ['linux.error-output'],
    text: /mysql responds on port 3306 with error 1129 .*\(from h5\)/,
  },
  {
    id: 'replication-discarded',
    host: 'h2',
    prepare: install('mariadb-server'),
    configure: (fleet) => fleet.act('h2', replicate(fleet)),
    async cause(fleet) {
      const insert = "mariadb -e 'insert into shop.orders values (1)'";
      await fleet.act('h2', insert);
      await fleet.act('h4', insert);
      await fleet.act(
        'h2',
        "(sleep 180; mariadb -e 'stop slave; reset slave all') >/dev/null 2>&1 &",
      );
    },
    repair: (fleet) => fleet.act('h2', `mariadb -e 'delete from shop.orders'; ${replicate(fleet)}`),
    check: 'mysql.replication',
    also: ['mysql.replication-sources'],
    text: /Duplicate entry|1062/,
  },
];

/** Faults that no specific check anticipates. They have their own fleet, and share one round. */
export const LEARNED_FAULTS: readonly Fault[] = FAULTS.map((fault) => ({ ...fault, round: 1 }));

const proxyTo = (port: number): string =>
  `rm -f /etc/nginx/sites-enabled/default; ${site('shop', `listen 80; location / { proxy_pass http://127.0.0.1:${port}; }`)}`;

/** Changes to what the host has learned, none of which deserves a notification. */
export const LEARNED_ROUTINE = {
  host: 'routine',
  prepare: `${install('supervisor')}
    ${supervised('indexer', 'sleep infinity')}
    ${supervised('old-job', 'sleep infinity')}
    ${service('shop-blue', 'python3 -m http.server -b 127.0.0.1 -d /srv 8001', 'StandardError=null')}
    ${proxyTo(8001)}
    ${tlsSite('www', 443, 60)}`,
  configure: visit('routine'),
  steps: {
    'blue-green deployment': `${service('shop-green', 'python3 -m http.server -b 127.0.0.1 -d /srv 8002', 'StandardError=null')}
      sleep 5; ${proxyTo(8002)}; sleep 5; systemctl disable --now shop-blue`,
    'certificate renewal': tlsSite('www', 443, 90),
    'log rotation': 'logrotate --force /etc/logrotate.conf; journalctl --rotate',
    'service restart': 'systemctl restart nginx postgresql redis-server supervisor ssh; sleep 10',
    'programs stopped on purpose':
      'supervisorctl stop indexer; rm /etc/supervisor/conf.d/old-job.conf; supervisorctl update',
    'package removal': 'apt-get remove -y redis-server',
    scanner: 'for n in $(seq 600); do curl -s 127.0.0.1/wp-$n.php; done >/dev/null',
    'agent restart': 'systemctl restart opsbro-agent',
  },
} as const;

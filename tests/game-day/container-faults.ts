import { IMPORT_BUSYBOX } from '../support/docker-engine';
import type { Fault } from './support/fault';

const RUN = 'docker run -d --network none --stop-timeout 1 --name';
/** Serves until /state/NAME exists, and then runs that script at every start. */
const serve = (name: string, options = '') =>
  `mkdir -p /srv/state; ${RUN} ${name} -v /srv/state:/state ${options} busybox:test \\
    sh -c 'until [ -e /state/${name} ]; do sleep 2; done; . /state/${name}'`;
const breakWith = (name: string, script: string) =>
  `echo '${script}' >/srv/state/.${name}; mv /srv/state/.${name} /srv/state/${name}`;
const restart = (name: string) => `rm /srv/state/${name}; docker start ${name}`;

/**
 * The kernel counts OOM kills for the whole machine, so the agents of concurrent jobs would alert.
 * In the queue, it only reports the OOM to the engine, and this test sends the signal.
 */
const IS_KERNEL_SHARED = process.env.OPSBRO_TEST_QUEUE !== undefined;
const KILL_AT_OOM = `
  until docker events --since 1h --until 0s --filter event=oom | grep -q greedy; do sleep 1; done
  pid=$(docker inspect -f '{{.State.Pid}}' greedy); [ "$pid" = 0 ] || kill -KILL "$pid"`;

const container = (id: string) =>
  ({ id, round: 1, host: 'h2', check: 'docker.containers', item: id }) as const;

export const CONTAINER_FAULTS: readonly Fault[] = [
  {
    ...container('crash'),
    prepare: `${IMPORT_BUSYBOX}\n${serve('crash')}
      ${RUN} journal --log-driver journald busybox:test sh -c 'echo started; echo late >&2; sleep 9999'`,
    cause: breakWith('crash', 'exit 3'),
    repair: restart('crash'),
    text: /container crash exited with code 3/,
  },
  {
    ...container('exhausted'),
    cause: `${breakWith('exhausted', 'exit 1')}; ${serve('exhausted', '--restart on-failure:3')}`,
    repair: restart('exhausted'),
    text: /container exhausted exited with code 1 and has used up its 3 restarts/,
  },
  {
    ...container('greedy'),
    prepare: serve(
      'greedy',
      `--memory 16m --memory-swap 16m --oom-kill-disable=${IS_KERNEL_SHARED}`,
    ),
    cause:
      breakWith('greedy', 'x=x; while :; do x=$x$x; done') + (IS_KERNEL_SHARED ? KILL_AT_OOM : ''),
    repair: restart('greedy'),
    text: /container greedy was OOM-killed \(exit code 137\)/,
  },
  {
    ...container('sick'),
    prepare: `${RUN} sick -v /srv/state:/state --health-interval 10s --health-retries 1 \\
      --health-cmd '! cat /state/sick' busybox:test sleep 9999`,
    cause: breakWith('sick', 'database unreachable'),
    repair: 'rm /srv/state/sick',
    text: /container sick is unhealthy: database unreachable/,
  },
  {
    id: 'engine down',
    round: 1,
    host: 'h1',
    prepare: `${IMPORT_BUSYBOX}\n${RUN} web --restart unless-stopped --stop-timeout 10 busybox:test sleep 9999`,
    // The socket unit stays active, so a request during or after the stop would start the engine.
    cause: `systemctl stop --no-block docker.service; sleep 2
      opsbro collectors run docker`,
    repair: '! systemctl is-active docker.service && systemctl start docker.service',
    check: 'docker.answers',
    also: ['linux.services'],
    text: /Docker engine is not responding|docker\.service/,
  },
];

function project(version: number): string {
  const base = { image: 'busybox:test', network_mode: 'none', stop_grace_period: '1s' };
  const service = { ...base, command: 'sleep 9999', environment: { version } };
  const services = {
    init: { ...base, command: 'true' },
    web: {
      ...{ ...service, restart: 'unless-stopped' },
      depends_on: { init: { condition: 'service_completed_successfully' } },
    },
    worker: service,
    slow: {
      ...{ ...service, command: `sh -c 'sleep 100; touch /tmp/ready; sleep 9999'` },
      healthcheck: { test: 'test -e /tmp/ready', interval: '10s', start_period: '5m' },
    },
  };
  return `cat >/srv/compose.yaml <<'END'\n${JSON.stringify({ name: 'shop', services })}\nEND`;
}

const COMPOSE = 'docker compose -f /srv/compose.yaml';

export const ROUTINE_CONTAINER_WORK = {
  host: 'routine',
  prepare: `${IMPORT_BUSYBOX}\n${project(1)}\n${COMPOSE} up -d --scale web=2`,
  steps: [
    `${project(2)}\n${COMPOSE} up -d --scale web=2`,
    `${COMPOSE} up -d --force-recreate --scale web=1 web; ${COMPOSE} stop worker
    ${COMPOSE} run --rm --no-deps web false || :; ${RUN} spare busybox:test sleep 9999`,
    `${COMPOSE} pause web; docker rm -f spare`,
    `${COMPOSE} unpause web; ${COMPOSE} restart web`,
    `${COMPOSE} down`,
    'sleep 70',
  ],
} as const;

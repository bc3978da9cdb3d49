// Covers: packs/docker, agent/collectors/containers
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { EngineApi } from '@/agent/collectors/containers/engine-api';
import {
  canRunDocker,
  type DockerEngine,
  IMPORT_BUSYBOX,
  START_DOCKER,
  STOP_DOCKER,
  startDockerEngine,
} from '../support/docker-engine';
import { ContainerRig } from './support/container-rig';

const RUN = 'docker run -d --network none --stop-timeout 0 --name';
const SERVE = 'busybox:test sleep 1000';
/** Exits with the code that is written to /tmp/exit. */
const MORTAL = `busybox:test sh -c 'mkfifo /tmp/exit; read code </tmp/exit; rm /tmp/exit; exit $code'`;
const exit = (name: string, code: number) =>
  `docker exec ${name} sh -c 'echo ${code} >/tmp/exit' || :; docker wait ${name}`;
const until = (name: string, format: string, value: string) =>
  `until [ "$(docker inspect -f '${format}' ${name})" = '${value}' ]; do sleep 0.2; done`;
const exhausted = (name: string, restarts: number) =>
  until(name, '{{.State.Status}} {{.RestartCount}}', `exited ${restarts}`);
const MINUTE_MS = 60_000;

describe.runIf(canRunDocker())('docker', () => {
  let engine: DockerEngine;

  beforeAll(async () => {
    engine = await startDockerEngine();
    await engine.sh(IMPORT_BUSYBOX);
  });
  afterAll(() => engine[Symbol.asyncDispose]());
  beforeEach(async () => {
    await engine.sh('docker ps -aq | xargs -r docker rm -f');
  });

  /** Writes the project `shop`. */
  function compose(services: Record<string, object>): string {
    const base = { image: 'busybox:test', network_mode: 'none', stop_grace_period: '0s' };
    const all = Object.entries(services).map(([name, own]) => [
      name,
      { ...base, command: 'sleep 1000', ...own },
    ]);
    const file = JSON.stringify({ name: 'shop', services: Object.fromEntries(all) });
    return `cat >compose.yaml <<'END'\n${file}\nEND`;
  }

  async function started(script = ':', parameters = {}): Promise<ContainerRig> {
    const rig = new ContainerRig(engine, parameters);
    await rig.run();
    await engine.sh(script);
    await rig.run();
    return rig;
  }

  test('reports containers, their projects and usage as the engine does', async () => {
    const rig = await started(`${compose({ web: { mem_limit: '64m' } })}
      docker compose up -d; ${RUN} idle ${SERVE}`);
    await rig.run();
    expect(rig.data).toMatchObject({
      ...{ available: 1, engine: 'Docker', images: 1, states: { running: 2 } },
      version: await engine.sh(`docker version -f '{{.Server.Version}}'`),
      containers: {
        'shop-web-1': { project: 'shop', service: 'web', restarts: 0, cpu_percent: 0 },
        idle: { running: 1, memory_used_percent: undefined },
      },
    });
    const shown = await engine.sh(`docker stats --no-stream --format '{{.MemPerc}}' shop-web-1`);
    expect(rig.data.containers['shop-web-1'].memory_used_percent).toBeCloseTo(
      Number.parseFloat(shown),
      0,
    );
    expect(rig.checks.runner.report('docker.answers').state).toBe('ok');
  });

  test('images are listed when their count changes, and every ten minutes', async () => {
    const rig = await started();
    using get = vi.spyOn(EngineApi.prototype, 'get');
    await rig.run(20);
    expect(get.mock.calls.filter(([path]) => path === '/images/json')).toHaveLength(1);
    await engine.sh('tar -c daemon.json | docker import - added:1');
    await rig.run();
    expect(rig.data.image_list).toContainEqual(expect.objectContaining({ tags: ['added:1'] }));
  });

  test('a socket is read although its engine process is not visible', async () => {
    const rig = new ContainerRig(engine);
    Object.assign(rig.host, { list: () => [] });
    await rig.run();
    expect(rig.data).toMatchObject({ available: 1 });
  });

  test('every kind of failure alerts with its cause, and stays open until it is repaired', async () => {
    const health = '--health-interval 200ms --health-retries 1 --health-cmd';
    const rig = await started(`touch mounted
      ${RUN} young ${MORTAL}; ${RUN} killed --restart always ${SERVE}; ${RUN} paused ${SERVE}
      ${RUN} retired --expose 80 -p 8080:80 ${MORTAL}
      ${RUN} unmounted --restart always --mount type=bind,src=$PWD/mounted,dst=/m ${MORTAL}
      ${RUN} sick ${health} 'printf "no {{db}}\\n\\033[31mretry"; false' ${SERVE}`);
    await engine.sh(`${exit('young', 3)}; ${exit('retired', 0)}; docker kill killed
      docker pause paused; rm mounted; docker exec unmounted sh -c 'echo 1 >/tmp/exit' || :
      ${RUN} exhausted --restart on-failure:2 busybox:test false
      ${RUN} misspelt --restart unless-stopped busybox:test /nope || :
      docker create --name unstarted --restart always ${SERVE}
      ${exhausted('exhausted', 2)}; ${until('unmounted', '{{.State.Status}}', 'exited')}`);
    await rig.run(3);
    rig.aheadMs = 11 * MINUTE_MS;
    await rig.run(3);
    const problems = {
      young: 'critical: container young exited with code 3',
      retired: 'critical: container retired exited with code 0',
      killed: 'critical: container killed exited with code 137 (SIGKILL)',
      exhausted: 'critical: container exhausted exited with code 1 and has used up its 2 restarts',
      misspelt: expect.stringMatching(/^critical: container misspelt failed to start: .*nope/),
      unmounted: expect.stringMatching(/^critical: container unmounted failed to start: .*mounted/),
      sick: 'critical: container sick is unhealthy: no {{db}} retry',
      paused: 'warning: container paused has been paused for over 10 minutes',
      unstarted: 'warning: container unstarted was created over 10 minutes ago, but never started',
    };
    expect(rig.problems()).toEqual(problems);
    rig.restart();
    expect(await rig.run(3)).toEqual([]);
    expect(rig.problems()).toEqual(problems);

    await engine.sh('docker start young; docker unpause paused; docker rm exhausted');
    expect(await rig.run(2)).toEqual([
      'containers ok: container paused is running',
      'containers ok: container young is running',
      'containers pending: no longer checked: exhausted is no longer present',
    ]);
    expect(rig.checks.runner.forget('killed')).toEqual(['docker.containers']);
    await rig.run(6);
    expect(Object.keys(rig.problems()).sort().join(' ')).toBe(
      'misspelt retired sick unmounted unstarted',
    );
  });

  test('a restart loop becomes critical when the restarts are used up, but not when it is removed', async () => {
    const rig = await started(`${RUN} removed --restart always busybox:test false
      ${RUN} limited --restart on-failure:2 ${MORTAL}`);
    for (const count of [1, 2])
      await engine.sh(`docker exec limited sh -c 'echo 1 >/tmp/exit' || :
        ${until('limited', '{{.State.Status}} {{.RestartCount}}', `running ${count}`)}`);
    await rig.run(3);
    expect(rig.problems()).toEqual({
      limited: 'warning: container limited is in a restart loop; it last exited with code 1',
      removed: 'warning: container removed is in a restart loop; it last exited with code 1',
    });
    await engine.sh(`${exit('limited', 7)}; docker rm -f removed`);
    expect(await rig.run(5)).toEqual([
      'containers critical: container limited exited with code 7 and has used up its 2 restarts',
      'containers pending: no longer checked: removed is no longer present',
    ]);
    expect(Object.keys(rig.problems())).toEqual(['limited']);
  });

  test('routine work changes no state', async () => {
    const slow = { test: 'test -e /tmp/ready', interval: '200ms', start_period: '10m' };
    const project = (version: number) =>
      compose({
        init: { command: 'true' },
        web: {
          restart: 'always',
          environment: { version },
          depends_on: { init: { condition: 'service_completed_successfully' } },
        },
        // It has no restart policy, and reports SIGTERM as an error.
        worker: {
          command: `sh -c 'trap "exit 2" TERM; sleep 1000 & wait'`,
          stop_grace_period: '9s',
        },
        slow: { healthcheck: slow, environment: { version } },
      });
    const rig = await started(`${project(1)}\ndocker compose up -d --scale web=2`);
    for (const work of [
      `${project(2)}\ndocker compose up -d --scale web=2`,
      'docker compose up -d --force-recreate --scale web=1',
      'docker compose run --rm --no-deps web false || :; docker compose restart worker',
      'docker compose pause web; docker compose stop worker',
      'docker compose unpause web; docker compose down',
      `${RUN} job --rm busybox:test sh -c 'sleep 1; exit 1'; docker wait job || :
      docker run --network none busybox:test false || :; docker create ${SERVE}
      ${RUN} task --label com.docker.swarm.task.id=x busybox:test false
      ${RUN} done busybox:test true; ${RUN} gone ${SERVE}; docker rm -f gone`,
      // An updater such as Watchtower signals and removes, without a stop.
      `${RUN} updated busybox:test sh -c 'trap "exit 2" TERM; touch /tmp/up; sleep 1000 & wait'
      until docker exec updated test -e /tmp/up; do sleep 0.1; done
      docker kill -s TERM updated; docker wait updated; docker rm updated; ${RUN} updated ${SERVE}`,
    ]) {
      await engine.sh(work);
      expect(await rig.run(4), work).toEqual([]);
    }
    rig.aheadMs = 120 * MINUTE_MS;
    expect(await rig.run(4)).toEqual([]);
  });

  test('a container is not unhealthy because it was paused', async () => {
    const rig = await started(`${RUN} db --health-cmd true --health-interval 2s ${SERVE}
      ${until('db', '{{.State.Health.Status}}', 'healthy')}; docker pause db`);
    await engine.sh('docker unpause db');
    await rig.run();
    expect(rig.data.monitored).not.toContainEqual(expect.objectContaining({ state: 'critical' }));
  });

  test('a crash is reported although its container is gone at the next run', async () => {
    const fails = { command: `sh -c 'exit 4'` };
    const rig = await started(`${compose({ web: {}, api: {} })}\ndocker compose up -d`);
    await engine.sh(`${compose({ web: fails, api: fails })}
      docker compose up -d; docker wait shop-web-1 shop-api-1
      ${compose({ web: {} })}
      docker compose up -d --remove-orphans
      ${RUN} plain busybox:test sh -c 'sleep 1; exit 5'; docker wait plain; docker rm plain`);
    expect(await rig.run(3)).toEqual([
      'containers critical: container plain exited with code 5 and was removed',
      'containers critical: container shop-api-1 exited with code 4 and was removed',
      'containers warning: container shop-web-1 exited with code 4 and was replaced',
    ]);
    rig.aheadMs = MINUTE_MS;
    rig.restart();
    expect(await rig.run(5)).toEqual(['containers ok: container shop-web-1 is running']);
    await engine.sh(`${RUN} plain ${SERVE}`);
    expect(await rig.run(2)).toEqual(['containers ok: container plain is running']);
    expect(Object.keys(rig.problems())).toEqual(['shop-api-1']);
  });

  test('stops and crashes are distinguished while the agent is stopped, and beyond containers_max', async () => {
    const rig = await started(`${RUN} crashed ${MORTAL}; ${RUN} stopped ${SERVE}`, {
      containers_max: 0,
    });
    rig.restart();
    await engine.sh(`${exit('crashed', 1)}; docker stop stopped`);
    expect(await rig.run(4)).toEqual(['containers critical: container crashed exited with code 1']);
  });

  test('a container that is left stopped warns, unless its successor runs', async () => {
    const rig = await started(`docker tag busybox:test app:1; docker tag busybox:test app:2
      ${RUN} plain ${SERVE}; ${RUN} kept --restart unless-stopped ${SERVE}; ${RUN} twin ${SERVE}
      ${RUN} resumed ${SERVE}; ${RUN} app-1 --restart unless-stopped app:1 sleep 1000`);
    await engine.sh(`${RUN} app-2 app:2 sleep 1000; docker stop plain kept resumed app-1`);
    expect(await rig.run(4)).toEqual([]);
    await engine.sh('docker start resumed');
    rig.restart();
    rig.aheadMs = 660_000;
    expect(await rig.run(4)).toEqual(
      ['kept', 'plain'].map(
        (name) => `containers warning: container ${name} was stopped over 10 minutes ago`,
      ),
    );
  });

  test('another tag that ran all along does not replace a stopped container', async () => {
    const rig = await started(`docker tag busybox:test pg:15; docker tag busybox:test pg:16
      ${RUN} pg15 pg:15 sleep 1000; ${RUN} pg16 pg:16 sleep 1000`);
    await engine.sh('docker stop pg15');
    await rig.run();
    rig.aheadMs = 11 * MINUTE_MS;
    expect(await rig.run(4)).toEqual([
      'containers warning: container pg15 was stopped over 10 minutes ago',
    ]);
    await engine.sh(`docker rm -f pg16; ${RUN} pg16 pg:16 sleep 1000`);
    expect(await rig.run(4)).toEqual([]);
  });

  test('code 0 is a failure of a service, whatever its restart policy', async () => {
    const rig = await started(`${RUN} limited --restart on-failure:5 -p 8080:80 ${MORTAL}
      ${RUN} all --restart on-failure --expose 80 -P ${MORTAL}; ${RUN} job --restart on-failure ${MORTAL}
      ${RUN} periodic --restart always busybox:test sleep 12
      ${RUN} loop --restart unless-stopped -p 8081:80 busybox:test sleep 12`);
    await engine.sh(`${['limited', 'all', 'job'].map((name) => exit(name, 0)).join('\n')}
      ${until('loop', '{{.State.Status}} {{.RestartCount}}', 'running 2')}`);
    expect(await rig.run(4)).toEqual([
      'containers critical: container all exited with code 0',
      'containers critical: container limited exited with code 0',
      'containers warning: container loop is in a restart loop; it last exited with code 0',
    ]);
  });

  test('a reload signal can be the stop signal, but does not excuse a crash', async () => {
    const start = (name: string, signal: string, code = 0) =>
      `${RUN} ${name} -p 80 --stop-timeout 9 --stop-signal ${signal} busybox:test \\
        sh -c 'trap "exit ${code}" ${signal}; sleep 1000 & wait'`;
    const rig = await started(`${start('stopped', 'USR2', 2)}; ${start('removed', 'USR1')}
      ${start('restarted', 'HUP')}; ${start('updated', 'USR1')}; ${start('broken', 'HUP', 1)}`);
    await engine.sh(`docker stop stopped removed; docker restart restarted
      docker kill -s USR1 updated; docker kill -s HUP broken; docker wait updated broken
      docker rm removed updated broken`);
    expect(await rig.run(4)).toEqual([
      'containers critical: container broken exited with code 1 and was removed',
    ]);
  });

  test('a job that succeeds is quiet after retries, and resolves its alert', async () => {
    const failsOnce = `busybox:test sh -c '! mkdir /tmp/tried'`;
    const rig = await started(`${RUN} again ${failsOnce}; ${RUN} recreated busybox:test false
      ${RUN} retried --restart on-failure ${failsOnce}; ${RUN} gone --restart on-failure ${failsOnce}
      ${exhausted('retried', 1)}; ${exhausted('gone', 1)}; docker rm gone`);
    await rig.run(3);
    expect(Object.keys(rig.problems()).sort()).toEqual(['again', 'recreated']);
    await engine.sh(`docker start again; docker rm recreated; ${RUN} recreated busybox:test true
      docker wait again recreated`);
    expect(await rig.run(4)).toEqual([
      'containers ok: container again finished with code 0',
      'containers ok: container recreated finished with code 0',
    ]);
  });

  test('a watchdog does not hide a failing health check', async () => {
    // The check waits for its exit code, so the container is starting until it gets one.
    const start = (name: string) => `${RUN} ${name} --health-interval 100ms --health-retries 1 \\
      --health-timeout 9m --health-cmd 'mkfifo /tmp/code 2>&-; read code </tmp/code; exit $code' ${SERVE}`;
    const report = (name: string, code: number) =>
      `docker exec ${name} sh -c 'until [ -p /tmp/code ]; do sleep 0.1; done; echo ${code} >/tmp/code'
      ${until(name, '{{.State.Health.Status}}', code ? 'unhealthy' : 'healthy')}`;
    const rig = await started(
      ['once', 'sick', 'recreated', 'relapsing', 'slow'].map(start).join('\n'),
    );
    await engine.sh(`${report('once', 1)}; docker restart once
      for round in 1 2; do
        ${report('sick', 1)}; docker restart sick
        ${report('recreated', 1)}; docker rm -f recreated; ${start('recreated')}
        ${report('relapsing', 1)}; docker restart relapsing; ${report('relapsing', 0)}
        ${report('slow', 1)}; ${report('slow', 0)}; docker restart slow
      done`);
    expect(await rig.run(4)).toEqual([
      'containers critical: container recreated is unhealthy despite restarts',
      expect.stringContaining('critical: container sick is unhealthy despite restarts: '),
      'containers warning: container relapsing is in a restart loop; it keeps becoming unhealthy',
    ]);
    rig.restart();
    expect(await rig.run(2)).toEqual([]);
    await engine.sh(report('sick', 0));
    rig.aheadMs = 11 * MINUTE_MS;
    expect(await rig.run(2)).toEqual([
      'containers ok: container relapsing is running',
      'containers ok: container sick is running',
    ]);
  });

  test('at installation, only recent failures alert', async () => {
    await engine.sh(`${RUN} failed --restart on-failure:1 busybox:test false
      ${RUN} stopped ${SERVE}; docker stop stopped; ${exhausted('failed', 1)}`);
    const [now, later] = [new ContainerRig(engine), new ContainerRig(engine)];
    later.aheadMs = 120 * MINUTE_MS;
    await now.run(4);
    expect(Object.keys(now.problems())).toEqual(['failed']);
    expect(await later.run(4)).toEqual([]);
  });

  test('an engine restart ends no problem, and reports the containers that did not return', async () => {
    const rig = await started(`${RUN} manual ${SERVE}; ${RUN} always --restart always ${SERVE}
      ${RUN} stopped ${SERVE}; docker stop stopped; ${RUN} failed busybox:test false; docker wait failed`);
    expect(await rig.run(3)).toEqual(['containers critical: container failed exited with code 1']);
    await engine.sh(STOP_DOCKER);
    const whileDown = await rig.run(4);
    const { state, output } = rig.checks.runner.report('docker.answers');
    await engine.sh(START_DOCKER);
    expect(whileDown).toEqual([]);
    expect(`${state}: ${output}`).toMatch(/^critical: the Docker engine is not responding/);
    expect(await rig.run(4)).toEqual([
      'containers critical: container manual exited with code 137 (SIGKILL) and did not start again',
    ]);
    expect(Object.keys(rig.problems()).sort()).toEqual(['failed', 'manual']);
  });
});

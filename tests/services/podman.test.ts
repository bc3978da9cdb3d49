// Covers: packs/docker, agent/collectors/containers
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { EngineApi } from '@/agent/collectors/containers/engine-api';
import { canRunPodman, type DockerEngine, servePodman } from '../support/docker-engine';
import { ContainerRig } from './support/container-rig';
import { PODMAN_ENGINES } from './support/podman-engines';

const RUN = 'podman run -d --network none --stop-timeout 0 --name';
const SERVE = 'busybox:test sleep 1000';
const SOCKET = '/run/podman/podman.sock';
/** The socket of `nobody`. Root serves it, because rootless Podman needs more of the host. */
const OF_USER = '/run/user/65534/podman/podman.sock';
/** Podman cleans up shortly after an exit. */
const exited = (name: string) =>
  `until [ "$(podman inspect -f '{{.State.Status}}' ${name})" = exited ]; do sleep 0.2; done`;

describe.runIf(canRunPodman()).each(PODMAN_ENGINES)('%s', (_, startEngine) => {
  let engine: DockerEngine;

  beforeAll(async () => {
    engine = await startEngine();
    await engine.sh(`${RUN} web ${SERVE}`);
  });
  afterAll(() => engine[Symbol.asyncDispose]());

  function withoutDocker(parameters = {}): ContainerRig {
    const rig = new ContainerRig(engine, { socket: '/run/none/docker.sock', ...parameters });
    const { exists, tryText } = rig.host;
    Object.assign(rig.host, {
      exists: (path) => !path.endsWith('/dockerd') && exists(path),
      tryText: (path) => tryText(path)?.replace('dockerd', 'other'),
    });
    return rig;
  }

  test('containers without a socket need set-up, also beside Docker', async () => {
    const [alone, beside] = [withoutDocker(), new ContainerRig(engine)];
    await alone.run();
    expect(alone.outcome).toEqual({
      kind: 'missing-configuration',
      reason: 'Podman runs containers, but has no API socket',
      fix: 'Run: systemctl enable --now podman.socket',
    });
    await beside.run(3);
    expect(beside.checks.runner.report('docker.engines').items).toMatchObject([
      { state: 'unknown', neverWorked: true, output: expect.stringContaining('podman.socket') },
    ]);
  });

  test('two engines with the same container name are both monitored, each once', async () => {
    await engine.sh(`${servePodman(SOCKET)}\ndocker run -d --network none --name web ${SERVE}
      mkdir -p /run/user/1/podman /run/user/2/podman
      ln -s /run/docker.sock /run/user/1/podman/podman.sock; ln ${SOCKET} /run/user/2/podman`);
    const rig = new ContainerRig(engine);
    await rig.run();
    await engine.sh('rm -r /run/user');
    expect(rig.data.containers).toEqual({
      web: expect.objectContaining({ engine: 'Docker' }),
      'web@root': expect.objectContaining({ engine: 'Podman', memory_bytes: expect.any(Number) }),
    });
    expect(rig.data.engines.map(({ text }) => text)).toEqual([
      `Podman is up, version ${await engine.sh(`podman version -f '{{.Client.Version}}'`)}`,
      expect.stringContaining('it is not a socket of the user with ID 2'),
    ]);
  });

  test('the link of podman-docker counts once', async () => {
    const rig = new ContainerRig(engine, { socket: `${engine.root}${SOCKET}` });
    const { readLink } = rig.host;
    rig.host.readLink = (path) => (path.startsWith(engine.root) ? SOCKET : readLink(path));
    await rig.run();
    expect(Object.keys(rig.data.containers)).toEqual(['web']);
    expect(rig.data.engines).toEqual([]);
    expect(rig.checks.runner.report('docker.answers').output).toMatch(/^the Podman engine is up/);
  });

  test('failures alert and routine work does not', async () => {
    const rig = withoutDocker();
    await rig.run();
    await engine.sh(`mkdir shop; cd shop; cat >compose.yaml <<'END'
services: {app: {image: "busybox:test", command: sleep 1000, restart: always}}
END
      podman-compose up -d
      ${RUN} stopped ${SERVE}; ${RUN} forced ${SERVE}; ${RUN} killed ${SERVE}
      ${RUN} graceful --stop-timeout 9 busybox:test sh -c 'trap "exit 2" TERM; sleep 1000 & wait'
      ${RUN} sick --health-cmd 'echo no database; false' --health-retries 1 ${SERVE}`);
    await rig.run();
    expect(rig.data.containers.shop_app_1).toMatchObject({ project: 'shop', service: 'app' });
    await engine.sh(`podman stop stopped; podman stop graceful; podman rm -f -t 0 forced
      podman kill killed; podman healthcheck run sick || :; podman restart -t 0 web
      (cd shop; podman-compose down -t 0)
      ${RUN} job --rm busybox:test false; ${RUN} init busybox:test true
      ${RUN} crashed busybox:test sh -c 'exit 3'
      ${RUN} exhausted --restart on-failure:1 busybox:test false
      ${RUN} gone --label com.docker.compose.service=gone busybox:test false
      ${['killed', 'crashed', 'exhausted', 'gone'].map(exited).join('\n')}; podman rm gone`);
    expect(await rig.run(4)).toEqual([
      'containers critical: container crashed exited with code 3',
      'containers critical: container exhausted exited with code 1 and has used up its 1 restart',
      'containers critical: container gone exited with code 1 and was removed',
      'containers critical: container killed exited with code 137 (SIGKILL)',
      'containers critical: container sick is unhealthy: no database',
    ]);
  });

  test('a stop of a service is no crash, but its own exit with code 0 is', async () => {
    await engine.sh('podman rm -af -t 0');
    const rig = withoutDocker();
    const names = ['left', 'removed', 'resumed', 'reloaded', 'retired'];
    const start = (name: string, at: number) =>
      `podman run -d --name ${name} -p ${8080 + at}:80 busybox:test \\
        sh -c 'trap "exit 0" TERM; sleep 1000 & wait'`;
    await engine.sh(names.map(start).join('\n'));
    await rig.run();
    await engine.sh(`podman kill -s HUP reloaded; podman exec retired kill 1 || :
      for name in left removed resumed; do podman stop $name; done
      sleep 11; podman rm removed; podman start resumed; podman stop reloaded; ${exited('retired')}`);
    expect(await rig.run(4)).toEqual(['containers critical: container retired exited with code 0']);
    await engine.sh('podman stop retired');
    rig.restart();
    rig.aheadMs = 660_000;
    expect(await rig.run(4)).toEqual([
      'containers warning: container left was stopped over 10 minutes ago',
      'containers warning: container reloaded was stopped over 10 minutes ago',
    ]);
  });

  test('a labelled container serves only while its health check passes', async () => {
    // The test runs each health check itself.
    const start = (name: string, port: number, options = '') =>
      `podman run -d --name ${name} -p ${port}:80 --label opsbro.service=shop ${options} ${SERVE}`;
    const check = "--health-cmd 'test -e /ready' --health-retries 1 --health-interval disable";
    await engine.sh(`podman rm -af -t 0; ${start('plain', 8090)}; ${start('shop', 8091, check)}`);
    const [rig, limited] = [withoutDocker(), withoutDocker({ containers_max: 1 })];
    const services = async (one = rig) => {
      await one.run();
      return one.data.services.map(({ port, problem }) => problem || port).sort();
    };
    expect(await services()).toEqual([8090, 'container shop is starting']);
    rig.aheadMs = 360_000;
    expect(await services(), 'its health check never runs').toEqual([8090, 8091]);
    await engine.sh(`podman healthcheck run shop || :; ${start('newer', 8092)}`);
    const unhealthy = [8090, 8092, 'container shop is unhealthy'];
    expect(await services()).toEqual(unhealthy);
    expect(await services(limited)).toEqual(unhealthy);
    {
      const { get } = EngineApi.prototype;
      using failing = vi.spyOn(EngineApi.prototype, 'get');
      failing.mockImplementation(function (this: EngineApi, path, ...rest) {
        return get.call(this, path.replace(/\w{64}\/json$/, 'missing/json'), ...rest);
      });
      expect(await services(), 'its inspection fails').toEqual(unhealthy);
    }
    await engine.sh('podman exec shop sh -c ": >/ready"; podman healthcheck run shop');
    expect(await services()).toEqual([8090, 8091, 8092]);
  });

  test('an engine without containers is queried every five minutes, until one starts', async () => {
    await engine.sh('podman rm -af -t 0');
    const rig = withoutDocker();
    // The engine is not idle while conmon cleans up, or while recent exits are being judged.
    await engine.sh("while pgrep -f 'conmon .*/libpod[/]' >/dev/null; do sleep 0.2; done");
    await rig.run(6);
    using negotiate = vi.spyOn(EngineApi.prototype, 'negotiate');
    await rig.run(20);
    expect(negotiate).toHaveBeenCalledTimes(2);
    await engine.sh(`${RUN} web ${SERVE}`);
    await rig.run();
    expect(Object.keys(rig.data.containers)).toEqual(['web']);
  });

  test.each([
    ['', []],
    [
      '--restart always',
      ['engines critical: Podman of nobody has stopped, and its containers were expected to run'],
    ],
  ])('the end of a session with a container run with %j', async (option, changes) => {
    const rig = withoutDocker();
    const { tryText } = rig.host;
    // Only the user's socket shows this engine.
    rig.host.tryText = (path) => tryText(path)?.replace('conmon', 'other');
    await engine.sh(`podman rm -af -t 0; ${RUN} web ${option} ${SERVE}
      mkdir -p $(dirname ${OF_USER}); mv ${SOCKET} ${OF_USER}; chown nobody ${OF_USER}`);
    await rig.run(2);
    const names = Object.keys(rig.data.containers);
    await engine.sh(`mv ${OF_USER} ${SOCKET}.hidden`);
    const afterLogout = await rig.run(4);
    await engine.sh(`mv ${SOCKET}.hidden ${SOCKET}`);
    expect(names).toEqual(['web@nobody']);
    expect(afterLogout).toEqual(changes);
  });
});

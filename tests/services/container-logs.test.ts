// Covers: agent/collectors/logs, agent/cluster/exec, packs/system
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { ExecJob } from '@/agent/cluster/exec/exec-job';
import { isLogAllowed, readLog } from '@/agent/cluster/exec/read-log';
import { EngineApi } from '@/agent/collectors/containers/engine-api';
import { FirstOutput } from '@/agent/collectors/logs/first-output';
import { systemClock } from '@/common/node/system-clock';
import logAlerts from '@/packs/system/collectors/log_alerts';
import { PackRig } from '../packs/pack-rig';
import { canRunPodman, type DockerEngine, servePodman } from '../support/docker-engine';
import { packParameters } from '../support/pack-parameters';
import { PODMAN_ENGINES } from './support/podman-engines';

/** Runs /in/script whenever /in/start is written. */
const SHELL = `busybox:test sh -c 'while :; do read _ </in/start; . /in/script; echo >/in/done; done'`;
const LONG_LINE = `head -c 40000 /dev/zero | tr '\\0' x; echo ' ERROR end'; seq -s, 99`;

describe.runIf(canRunPodman()).each(PODMAN_ENGINES)('container logs: %s', (title, startEngine) => {
  let engine: DockerEngine;

  beforeAll(async () => {
    engine = await startEngine();
    await engine.sh(`${servePodman('$PWD/podman.sock')}
      mkdir in; mkfifo in/start in/done`);
  });
  afterAll(() => engine[Symbol.asyncDispose]());

  const socketOf = (program: string) => `${engine.directory}/${program}.sock`;
  const remove = (program: string) =>
    engine.sh(`${program} rm -f ${program === 'podman' ? '-i -t 0' : ''} shop`);
  const create = (program: string, options = '') =>
    engine.sh(`${program} run -d --network none --name shop -v $PWD/in:/in ${options} ${SHELL}`);
  /** Waits until the engine has logged the output. */
  const write = (program: string, script: string) => {
    const mark = `written-${++writes}`;
    return engine.sh(`cat >in/script <<'END'\n${script}\necho ${mark}\nEND
      echo >in/start; cat in/done
      until ${program} logs --tail 9 shop 2>&1 | grep -q ${mark}; do sleep 0.1; done`);
  };
  let writes = 0;

  async function watching(program: string, options = '') {
    onTestFinished(async () => void (await remove(program)));
    await create(program, options);
    const rig = new PackRig('system', logAlerts);
    // The engine's events have the real time.
    rig.host.wallMs = () => systemClock.wallMs();
    onTestFinished(() => rig.restart());
    rig.parameters = { 'docker.socket': socketOf(program), 'docker.find_engines': false };
    rig.watch = { log: { source: 'container:shop', pattern: 'ERROR( end)?$', window: '1h' } };
    return rig;
  }

  const countOf = async (rig: PackRig) => {
    const verdict = await rig.check('watch');
    return Number(/: (\d+) lines? matched/.exec(verdict)?.[1] ?? Number.NaN) || verdict;
  };
  const gapsOf = (rig: PackRig) =>
    rig.runner.tree('log_alerts').samples.find(({ series }) => series.path.endsWith('.gaps')).value;

  async function shown(program: string, source: string, search = '') {
    const job = new ExecJob('local');
    const parameters = packParameters('docker', { socket: socketOf(program), find_engines: false });
    const allowed = { units: [], files: [], containers: ['shop'] };
    const context = { clock: systemClock, searchPath: '', allowed, parametersOf: () => parameters };
    job.finish(await readLog({ kind: 'log', source, lines: 1_000, search }, job, context));
    return job.status({ stdout: 0, stderr: 0 }).stdout;
  }

  test.each(['docker', 'podman'])('%s: a container between two runs is a gap', async (program) => {
    const rig = await watching(program);
    await countOf(rig);
    await remove(program);
    await create(program);
    expect(await rig.check('watch')).not.toContain('may have been removed');
    await remove(program);
    await create(program);
    await write(program, 'echo ERROR');
    await remove(program);
    await create(program);
    expect(await rig.check('watch')).toContain('may have been removed before it was searched');
  });

  test.each([
    ['docker', '--log-driver json-file'],
    ['docker', '--log-driver local'],
    ['docker', '--tty'],
    ['docker', '--tty --log-driver local'],
    ['podman', ''],
    ['podman', '--tty'],
    ['podman', '--log-driver k8s-file'],
  ])('%s %s: each new line is counted once', async (program, options) => {
    const rig = await watching(program, options);
    await write(program, 'echo old ERROR; echo old ERROR');
    expect(await countOf(rig)).toMatch(/^ok: container:shop: 0 lines/);
    await write(program, 'echo old ERROR; echo old ERROR; echo é 2026-01-02T03:04:05Z ERROR >&2');
    expect(await countOf(rig)).toBe(3);
    expect(await countOf(rig)).toBe(3);
    rig.restart();
    await write(
      program,
      `${LONG_LINE}; yes same ERROR | head -200; printf 'in two ERR'; sleep 0.2; echo OR`,
    );
    expect(await countOf(rig)).toBe(205);

    const lines = (text: string) =>
      text
        .trim()
        .split(/\r?\n/)
        .filter((line) => line.length < 99);
    const withoutTimes = (await shown(program, 'container:shop')).replace(/^\S+ /gm, '');
    const reference = await engine.sh(`${program} logs shop 2>&1 | cat`);
    expect(lines(withoutTimes).sort()).toEqual(lines(reference).sort());
    expect(await shown(program, '')).toBe('container:shop\n');

    await write(program, 'echo last ERROR');
    await remove(program);
    await create(program, options);
    await write(program, 'echo first ERROR');
    expect(await countOf(rig)).toBe(207);
    expect(await countOf(rig)).toBe(207);
    expect(gapsOf(rig)).toBe(0);
  });

  /** Podman's own follower can miss output that just precedes the removal of its file. */
  async function countAfterExit(options: string, before: string, last: string) {
    const rig = await watching('podman', `--rm --log-driver k8s-file ${options}`);
    if (before !== '') await write('podman', before);
    await countOf(rig);
    await engine.sh(`cat >in/script <<'END'\n${last}\nexit\nEND
      sleep 1; echo >in/start; while podman container exists shop; do sleep 0.1; done`);
    return [await countOf(rig), gapsOf(rig)];
  }

  test.each([
    ['one line', '', 'echo old ERROR', 'echo ERROR', 1],
    ['a terminal', '--tty', 'echo old ERROR', 'echo ERROR', 1],
    ['standard error', '', 'echo é >&2', 'echo é ERROR >&2', 1],
    ['no line break', '', 'echo', 'printf ERR; sleep 0.1; printf OR', 1],
    ['a burst', '', 'echo', `${LONG_LINE}; yes ERROR | head -5000`, 5_001],
    ['the first output', '', '', 'echo ERROR', 1],
    ['a long log', '', 'seq 30000', 'echo ERROR', 1],
    ['a size limit', '--log-opt max-size=1m', 'echo', 'echo ERROR', 1],
  ])('podman --rm: the last output is counted: %s', async (_, ...row) => {
    const [options, before, last, count] = row;
    expect(await countAfterExit(options, before, last)).toEqual([count, 0]);
  });

  test('podman --rm: a rotation before the exit is a gap', async () => {
    const [, gaps] = await countAfterExit('--log-opt max-size=50k', 'echo', 'seq 1500; echo ERROR');
    expect(gaps).toBe(1);
  });

  test.each(['docker', 'podman'])('%s: colours hide no line', async (program) => {
    const rig = await watching(program);
    await countOf(rig);
    await write(program, `printf '\\033[31mERROR\\033[0m end\\n'`);
    expect(await countOf(rig)).toBe(1);
    expect(await shown(program, 'container:shop', 'error end')).toContain('ERROR');
  });

  if (title.startsWith('Podman 5')) {
    test('podman --rm: the last output in the journal is counted', async () => {
      const last = 'yes ERROR | head -500';
      expect(await countAfterExit('--log-driver journald', 'echo', last)).toEqual([500, 0]);
    });

    test.each([0, 7])(
      'a journal that was idle for %i s is never read from its start',
      async (seconds) => {
        const rig = await watching('podman');
        await write('podman', 'echo old ERROR');
        await engine.sh(`sleep ${seconds}`);
        using open = vi.spyOn(EngineApi.prototype, 'open');
        await countOf(rig);
        rig.restart();
        expect(await countOf(rig)).toMatch(/^ok: container:shop: 0 lines/);
        await write('podman', 'echo ERROR');
        expect([await countOf(rig), await countOf(rig), gapsOf(rig)]).toEqual([1, 1, 0]);
        const paths = open.mock.calls.map(([path]) => path);
        expect(paths.filter((path) => /\/logs\?(?!.*since=)/.test(path))).toEqual([]);
      },
    );
  }

  test('rotation loses no line, or is reported', async () => {
    const rig = await watching('docker', '--log-opt max-size=10k --log-opt max-file=3');
    await write('docker', 'echo start');
    await countOf(rig);
    await write('docker', 'yes ERROR | head -200');
    expect([await countOf(rig), gapsOf(rig)]).toEqual([200, 0]);
    rig.watch = { log: { source: 'container:shop', pattern: 'FATAL' } };
    await write('docker', 'echo FATAL; seq 1000');
    expect(await countOf(rig)).toMatch(/^unknown: The log of container shop was rotated/);
  });

  test.each([
    ['docker', '10k', 1],
    ['podman', '10k', 1],
    ['podman', '1m', 0],
  ])('%s: a new log of %s that loses its start is a gap', async (program, size, gaps) => {
    const rig = await watching(program);
    await countOf(rig);
    await remove(program);
    using watch = vi.spyOn(FirstOutput.prototype, 'watch');
    await create(program, `--log-driver json-file --log-opt max-size=${size}`);
    await write(program, 'echo ERROR');
    if (program === 'docker') await vi.waitFor(() => expect(watch).toHaveResolved(), 60_000);
    await write(program, 'seq 1000');
    await countOf(rig);
    expect(gapsOf(rig)).toBe(gaps);
  });

  test.each([
    ['--log-opt max-size=1m', 1],
    ['--log-driver local', 1],
    ['--log-driver json-file', 0],
  ])('first output while the agent is stopped, with %s: %i gaps', async (options, gaps) => {
    const rig = await watching('docker', options);
    await countOf(rig);
    rig.restart();
    await write('docker', 'echo start');
    await countOf(rig);
    expect(gapsOf(rig)).toBe(gaps);
  });

  test('a container that is replaced while the agent is stopped is a gap', async () => {
    const rig = await watching('docker');
    await countOf(rig);
    rig.restart();
    await remove('docker');
    await create('docker');
    expect(await countOf(rig)).toMatch(/^unknown: Container shop was removed before its last/);
  });

  test.each(['docker', 'podman'])('%s: a log that cannot be read is unknown', async (program) => {
    const rig = await watching(program, '--log-driver none');
    expect(await countOf(rig)).toMatch(
      /^unknown: Cannot read the log of container shop: .*Change its logging driver from none/,
    );
    rig.watch = { log: { source: 'container:shop2', pattern: 'a' } };
    expect(await countOf(rig)).toMatch(/^unknown: Container shop2 does not exist/);
    rig.watch = { log: { source: 'container:db', pattern: 'a' } };
    expect(await countOf(rig)).toMatch(/^unknown: .*allow logs --log-container db$/);
    const id = await engine.sh(`${program} inspect -f '{{.Id}}' shop`);
    await expect(shown(program, `container:${id.slice(0, 6)}`)).rejects.toThrow('does not exist');
  });
});

test('a permission for every unit includes no container', () => {
  const allowed = { units: ['*'], files: [], containers: ['web*'] };
  const sources = ['container:db', 'container:web/../db', 'container:', 'container:web@alice'];
  expect(sources.map((source) => isLogAllowed(source, allowed))).toEqual([
    false,
    false,
    false,
    true,
  ]);
});

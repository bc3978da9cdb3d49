// Covers: packs/docker
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { packOnMachine } from './support/pack-on-machine';
import {
  hasPrograms,
  type ServiceProgram,
  startService,
  succeeds,
} from './support/service-program';

/** Where .ci/run has unpacked Debian's packages, so that no engine is enabled on the host. */
const ROOT = process.env.OPSBRO_TEST_DOCKER ?? '/';
const ENGINE = join(ROOT, 'usr/sbin/dockerd');
const CLIENT = join(ROOT, 'usr/bin/docker');
const BUSYBOX = join(ROOT, 'bin/busybox');
const isRoot = process.getuid?.() === 0;

/** Keeps the engine's files and networks off the host, and ends its containers with it. */
const ISOLATED = [
  ...['--pid', '--net', '--mount', '--mount-proc', '--kill-child'],
  ...['sh', '-ec', 'mount -t tmpfs tmpfs /run; mount -t tmpfs tmpfs /opt; exec "$@"', 'sh'],
];

async function startEngine(): Promise<ServiceProgram & { readonly socket: string }> {
  let socket = '';
  const engine = await startService({
    user: 'root',
    prepare: (directory) => {
      socket = join(directory, 'docker.sock');
      const config = { 'deprecated-key-path': join(directory, 'key.json') };
      writeFileSync(join(directory, 'daemon.json'), JSON.stringify(config));
    },
    environment: () => ({
      PATH: [join(ROOT, 'usr/bin'), join(ROOT, 'usr/sbin'), process.env.PATH].join(':'),
    }),
    command: (directory) => [
      'unshare',
      ...[...ISOLATED, ENGINE, '--config-file', join(directory, 'daemon.json')],
      ...['--data-root', join(directory, 'data'), '-H', `unix://${socket}`],
      ...['--storage-driver=vfs', '--bridge=none', '--iptables=false', '--ip6tables=false'],
    ],
    isReady: () => succeeds(CLIENT, '-H', `unix://${socket}`, 'info'),
  });
  return { ...engine, socket };
}

describe.runIf(isRoot && hasPrograms(ENGINE, CLIENT, BUSYBOX))('docker', () => {
  test('reported containers match the engine from start to exit', async () => {
    await using engine = await startEngine();
    const docker = (...words: string[]) =>
      execFileSync(CLIENT, ['-H', `unix://${engine.socket}`, ...words], { encoding: 'utf8' });
    importImage(docker, engine.directory);
    const run = (name: string, ...words: string[]) =>
      docker('run', '-d', '--network', 'none', '--name', name, ...words);
    const healthy = ['--health-interval', '1s', '--health-retries', '1', '--health-cmd'];
    run('web', '--memory', '64m', ...healthy, '/bin/true', 'tiny', '/bin/sleep', '1000');
    run('sick', ...healthy, '/bin/false', 'tiny', '/bin/sleep', '1000');
    run('busy', 'tiny', '/bin/sh', '-c', 'while :; do :; done');
    run('looping', '--restart', 'always', 'tiny', '/bin/false');
    using pack = await packOnMachine('docker', { socket: engine.socket });
    const facts = async () => {
      await pack.run();
      return pack.facts;
    };
    // Between two exits a looping container is running, and only a second look counts a restart.
    await expect.poll(facts).toMatchObject({ unhealthy: ['sick'], restarting: ['looping'] });
    expect(await pack.verdicts.check('containers')).toMatch(
      /^critical: container sick is unhealthy;/,
    );
    expect(pack.value('states.running')).toBeGreaterThanOrEqual(3);
    expect(pack.value('images')).toBe(1);
    expect(pack.value('containers.web.memory_used_percent')).toBeGreaterThan(0);
    expect(pack.value('containers.looping.restarts')).toBeGreaterThan(0);
    const busyPercent = async () => {
      await pack.run();
      return pack.value('containers.busy.cpu_percent');
    };
    await delay(1_000);
    await expect.poll(busyPercent, { interval: 1_000 }).toBeGreaterThan(10);
    expect(pack.value('containers.web.cpu_percent')).toBeLessThan(50);
    expect(await pack.verdicts.groups()).toEqual(['docker']);
    expect(await pack.verdicts.check('answers')).toMatch(/^ok: the Docker engine is up/);

    docker('rm', '-f', 'sick', 'looping');
    await pack.run();
    await pack.run();
    expect(await pack.verdicts.check('containers')).toMatch(/^ok/);

    docker('rm', '-f', 'web', 'busy');
    await engine.kill();
    await pack.run();
    expect(await pack.verdicts.check('answers')).toMatch(
      /^critical: the Docker engine is not responding/,
    );
  });
});

type Docker = (...words: string[]) => string;

function importImage(docker: Docker, directory: string): void {
  const bin = join(directory, 'root', 'bin');
  mkdirSync(bin, { recursive: true });
  copyFileSync(BUSYBOX, join(bin, 'busybox'));
  for (const name of ['sh', 'sleep', 'true', 'false']) symlinkSync('busybox', join(bin, name));
  const archive = join(directory, 'image.tar');
  execFileSync('/bin/tar', ['-C', join(directory, 'root'), '-cf', archive, '.']);
  docker('import', archive, 'tiny');
}

// Covers: packs/docker
import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { canRunDocker, IMPORT_BUSYBOX, startDockerEngine } from '../support/docker-engine';
import { packOnMachine } from './support/pack-on-machine';

describe.runIf(canRunDocker())('docker', () => {
  test('reported containers match the engine from start to exit', async () => {
    await using engine = await startDockerEngine();
    await engine.sh(`${IMPORT_BUSYBOX}
      run='docker run -d --network none --name'
      health='--health-interval 1s --health-retries 1 --health-cmd'
      $run web --memory 64m $health true busybox:test sleep 1000
      $run sick $health false busybox:test sleep 1000
      $run busy busybox:test sh -c 'while :; do :; done'
      $run looping --restart always busybox:test false`);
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

    await engine.sh('docker rm -f sick looping');
    await pack.run();
    await pack.run();
    expect(await pack.verdicts.check('containers')).toMatch(/^ok/);

    await engine.sh('docker rm -f web busy');
    await engine.kill();
    await pack.run();
    expect(await pack.verdicts.check('answers')).toMatch(
      /^critical: the Docker engine is not responding/,
    );
  });
});

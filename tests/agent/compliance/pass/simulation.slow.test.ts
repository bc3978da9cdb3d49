// @module-tag linux
import { EventEmitter, once } from 'node:events';
import { rmSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { seededRandom } from '@/common/base/random';
import { SiteRig, write } from './site-rig';

const SEEDS = Number(process.env.OPSBRO_TEST_SEEDS ?? 8);
const ROUNDS = 20;

/** `/etc/a` and `/etc/b` belong together: each holds the deployed version and a shared value. */
function deploy(rig: SiteRig, version: number, command: string[]) {
  const text = `${version}-{{ kv_get('release', 0) }}`;
  const variables = { release: "kv_get('release', 0)" };
  const check = ['test', '!', '-e', rig.machine.at('/rejected')];
  rig.deploy({
    rules: {
      hopeless: [{ name: 'hopeless', command: { run: ['false'], creates: '/never' } }],
      web: [
        write('a', `${version}-{{variables.release}}`, { variables, post_commands: [command] }),
      ],
      unrelated: [write('c', String(version))],
    },
    generators: { b: { text, command, check }, busy: { text: "{{ kv_get('tick', 0) }}" } },
  });
}

/** Runs for a while, and kills the agent just before or after its nth change. */
async function crash(rig: SiteRig, nth: number) {
  const { enforcer, compliance, generators } = rig.open;
  const events = new EventEmitter();
  const killed = once(events, 'killed');
  let left = nth;
  const mayDie = () => (--left >= 0 ? undefined : new Promise(() => events.emit('killed')));
  for (const name of ['make', 'restore']) {
    const real = enforcer[name].bind(enforcer);
    enforcer[name] = async (...given) => {
      await mayDie();
      return real(...given).finally(mayDie);
    };
  }
  await rig.clock.advance(10_000);
  await Promise.race([killed, compliance.settled()]);
  for (const files of [compliance, generators]) void files.stop();
  rig.open = rig.start();
  rig.loadPack();
}

test.each(Array.from({ length: SEEDS }, (_, seed) => seed + 1))(
  'seed %i: the host converges, nothing starves and no command sees half a change',
  async (seed) => {
    const rig = new SiteRig();
    onTestFinished(() => rig.stop());
    const random = seededRandom(seed);
    const below = (count: number) => Math.floor(random.next() * count);
    const { machine, keyValues } = rig;
    const command = seed % 2 === 0 ? rig.reload : rig.restart;
    const repair = () => {
      for (const path of ['/broken', '/rejected']) rmSync(machine.at(path), { force: true });
    };
    let version = 0;
    const events = [
      () => deploy(rig, ++version, command),
      () => deploy(rig, ++version, command),
      () => keyValues.store.put('release', String(below(100))),
      () => keyValues.store.put('release', 'bad'),
      () => machine.put(below(2) === 0 ? '/broken' : '/rejected', ''),
      repair,
    ];
    deploy(rig, version, command);
    for (let round = 0; round < ROUNDS; round++) {
      events[below(events.length)]();
      keyValues.store.put('tick', String(round));
      if (below(3) === 0) await crash(rig, below(12));
      else {
        await rig.wait(10, 10);
        expect(rig.files('c'), `round ${round}`).toEqual([String(version)]);
      }
    }
    repair();
    keyValues.store.put('release', 'final');
    await rig.wait(1_440, 120);
    const calls = rig.calls().map((line) => line.split(' '));
    expect(calls.filter(([, a, b]) => a !== b)).toEqual([]);
    expect(Object.keys(rig.outstanding())).toEqual(['hopeless']);
    expect(machine.text('/loaded')).toBe(`${version}-final ${version}-final\n`);
    expect(rig.files('busy', 'c')).toEqual([String(ROUNDS - 1), String(version)]);
  },
  180_000,
);

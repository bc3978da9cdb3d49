import { describe, expect, test } from 'vitest';
import { availabilityOf, speedOf } from '@/agent/collectors/probe/target-findings';
import { RunningChecks } from '../agent/monitoring/checks/running-checks';
import { shippedPack } from '../support/pack-parameters';
import { judgeShipped } from './shipped-check';

/** @param times response times by target; null if it is down */
function dataOf(times: Record<string, number | null>, invalid: string[] = []) {
  const results = new Map(
    Object.entries(times).map(([name, ms]) => [
      { name, slowMs: 1_000 },
      ms === null ? { up: 0, problem: 'refused' } : { up: 1, ms },
    ]),
  );
  return { availability: availabilityOf(results, invalid), ...speedOf(results, ({ ms }) => ms) };
}

describe.each(['http', 'tcp', 'dns'])('the checks of %s', (name) => {
  test('do not run while there is no target', async () => {
    const data = { [name]: dataOf({ shop: null }) };
    expect((await judgeShipped(`${name}.answers`, { data })).state).toBe('not for this machine');
  });

  test('follow each target, and one that is down or removed does not recover', async () => {
    const pack = shippedPack(name);
    const parameters = pack.parameters.map((one) =>
      one.name === 'targets' ? { ...one, value: ['shop'] } : one,
    );
    const agent = new RunningChecks({ ...pack, parameters });
    const see = (...given) => {
      agent.data = { [name]: dataOf(...given) };
      return agent.collect(4);
    };
    expect(await see({ shop: 1, mail: 1 })).toEqual([]);
    expect(await see({ shop: 2_000, mail: null })).toEqual([
      'answers critical: mail is down (refused)',
      'slow warning: shop is slow (2 s, 1 s or more)',
    ]);
    expect(await see({ shop: null }, ['target 2 (invalid: it is empty)'])).toEqual([
      'answers critical: target 2 (invalid: it is empty)',
      'answers critical: shop is down (refused)',
      'answers pending: no longer checked: mail is no longer present',
    ]);
    await see({ shop: 1 });
    expect([agent.states('answers'), agent.states('slow')]).toEqual([
      { shop: 'ok' },
      { shop: 'ok' },
    ]);
  });
});

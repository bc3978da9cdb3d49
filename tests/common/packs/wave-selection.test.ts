import { expect, test } from 'vitest';
import { selectWave, type WaveNode } from '@/common/packs/wave-selection';

/** `web1` is in the group `web`. Marks: `*` affected, `?` unknown, `+` passing role, `!` failing role, `-` offline. */
function nodeOf(text: string): WaveNode {
  const [nodeId = '', group = ''] = /([a-z]+)\d/.exec(text) ?? [];
  return {
    nodeId,
    groups: new Set([group]),
    isHere: !text.includes('-'),
    impact: { files: text.includes('*') ? [group] : [], isUncertain: text.includes('?') },
    roles: /[+!]/.test(text) ? { [group]: text.includes('+') } : {},
  };
}

function stepsOf(fleet: string, waves: string): string {
  const all = fleet.split(' ').map(nodeOf);
  const canaries: WaveNode[] = [];
  const steps: string[] = [];
  for (let started = 0; ;) {
    const rest = all.filter((node) => !canaries.includes(node));
    const next = selectWave(waves.split(','), started, { canaries, rest, size: all.length });
    if (next === undefined) return steps.join(', ');
    started = next.wave;
    canaries.push(...next.nodes);
    steps.push(`${started}: ${next.nodes.map(({ nodeId }) => nodeId).join(' ')}`);
  }
}

test.each([
  ['db1 ops1 web1* web2* web3*', '1,10%,all', '1: web1, 2: web2, 3: db1 ops1 web3'],
  ['db1 db2 web1* web2*', '50%', '1: web1, 2: db1 db2 web2'],
  ['db1 db2 web1*', '1,10%,all', '1: web1, 3: db1 db2'],
  ['db1 db2 db3', '1,all', '1: db1, 2: db2 db3'],
  ['web1* web2* db1* db2*', '1,1,all', '1: web1, 2: db1, 3: web2 db2'],
  ['db1 web1* web2*', 'db,all', '1: db1, 1: web1, 2: web2'],
  ['db1? web1* web2*', '1,all', '1: web1, 2: db1 web2'],
  ['db1? db2? db3? db4?', '1,all', '1: db1, 1: db2, 2: db3 db4'],
  ['db1? db2?', '1,all', '1: db1, 2: db2'],
  ['lb1* web1* web2*', '1,all', '1: web1, 2: lb1 web2'],
  ['lb1*+ web1*+ web2*+', '1,1,all', '1: web1, 2: lb1, 3: web2'],
  ['lb1* db1* web1* web2*', '10%', '1: web1, 2: lb1 db1 web2'],
  ['lb1* lb2*- web1* web2*', '1', '1: web1, 2: lb1 lb2 web2'],
  ['ops1 lb1* web1* web2*', 'ops,all', '1: ops1, 1: web1, 2: lb1 web2'],
])('waves follow the affected nodes: %s with %s', (fleet, waves, steps) => {
  expect(stepsOf(fleet, waves)).toBe(steps);
});

test.each([
  ['web1*+ web2*+ db1', '2', '1: web1, 2: web2 db1'],
  ['web1*+ web2*+ db1', 'all', '1: web1 db1, 2: web2'],
  ['web1*+ web2*+ db1 ops1', 'web,db', '1: web1, 2: web2 db1, 3: ops1'],
  ['web1*+ web2*+', 'db', '2: web1, 3: web2'],
  ['web1?+ web2?+', '100%', '1: web1, 2: web2'],
  ['web1*+ web2*!', '1', '1: web2, 2: web1'],
  ['web1*! web2*+ web3*+', '1,all', '1: web1, 1: web2, 2: web3'],
  ['web1*! web2*! web3*+ web4*+', '2,all', '1: web1 web2, 1: web3, 2: web4'],
  ['web1*! web2*+ web3*+ web4*+', '1,1,all', '1: web1, 2: web2, 3: web3 web4'],
  ['web1?! web2?! web3?+ web4?+', '2,all', '1: web1 web2, 1: web3, 2: web4'],
  ['web1*! web2*! web3*!', '1,all', '1: web1, 2: web2 web3'],
  ['web1*+ web2*+ web3?+-', '2', '1: web1, 2: web2 web3'],
  ['web1*+ web2?+-', '1', '1: web1, 2: web2'],
  ['web1*+ web2*+ db1*+ db2*+', '1,all', '1: web1, 1: db1, 2: web2 db2'],
  ['web1*+ db1*+', 'all', '1: web1 db1'],
  ['web1+ web2+ db1*', 'all', '1: web1 web2 db1'],
])('an affected role keeps a serving member: %s with %s', (fleet, waves, steps) => {
  expect(stepsOf(fleet, waves)).toBe(steps);
});

import { expect, test } from 'vitest';
import {
  generatorLanguage,
  generatorScope,
  knownNodes,
} from '@/agent/compliance/generators/cluster-values';
import { clusterFacts } from '@/agent/monitoring/expression/cluster-facts';
import { CLUSTER_FUNCTIONS } from '@/common/expression/functions/cluster';
import { createTextTemplate } from '@/common/expression/jinja/text-template';
import { variableScope } from '@/common/expression/jinja/variables';
import { FakeClock } from '../../../support/fake-clock';
import { viewOf } from '../../reporting/small-cluster';

async function missingIn(source: string, gap: string): Promise<string> {
  const [clock, self] = [new FakeClock(), viewOf('self', 'alive')];
  const cluster = { membership: { members: () => [self] }, contact: { membersGap: gap } };
  const keyValues = { gap, store: { get: () => undefined, list: () => [] } };
  const nodes = knownNodes(cluster, { selfId: self.metadata.id }, clock);
  await clock.advance(60_000);
  const functions = new Map(CLUSTER_FUNCTIONS.map((each) => [each.name, each]));
  const { missing } = await createTextTemplate(
    source,
    generatorLanguage({ functions }, nodes),
  ).resolve({
    clock,
    scope: generatorScope(variableScope(new Map()), nodes),
    host: { cluster: clusterFacts({ cluster, keyValues }, () => false) },
  });
  return missing.join();
}

test.each([
  '{% for key in kv_list() %}a{% endfor %}',
  '{% if kv_list() %}a{% endif %}',
  "{{ kv_get('a', 1) }}",
  "{{ kv_get('a') | default(1) }}",
  "{% if kv_get('a') is defined %}a{% endif %}",
  "{% set a = kv_get('a') %}{{ a or 'b' }}",
  "{% if ok_nodes(if_none='') %}a{% endif %}",
  '{{ nodes | default({}) | length }}',
  '{% if nodes.a is defined %}a{% endif %}',
  '{% if gossip_count_nodes() > 1 %}a{% endif %}',
])('%s waits for synchronisation', async (source) => {
  expect(await missingIn(source, 'no seed')).toContain('is not synchronised: no seed');
  expect(await missingIn(source, '')).toBe('');
});

test('the node itself is known without its zone', async () => {
  expect(await missingIn('{{ node.name }}', 'no seed')).toBe('');
});

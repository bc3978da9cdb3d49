import { afterEach, expect, test } from 'vitest';
import { rulesDescriptorOf } from '@/agent/reporting/rules-descriptor';
import {
  DOCUMENT_LENGTH_MAX,
  documentForProtocol,
  readDocument,
} from '@/common/protocol/node-document';
import { ComplianceRig } from '../compliance/compliance-rig';
import { SiteRig } from '../compliance/pass/site-rig';

let rig: ComplianceRig;
afterEach(() => rig.stop());

/** Descriptor of a file with `count` non-compliant rules. */
async function cardOf(count: number) {
  rig = new ComplianceRig();
  const rules = Array.from({ length: count }, (_, at) => {
    const wanted = { file: `/etc/${'long'.repeat(40)}${at}`, content: 'a' };
    return { name: `rule ${at}`, why: 'It matters. '.repeat(20), 'file-content': wanted };
  });
  rig.load({ all: JSON.stringify({ summary: 'x', rules }) });
  const { compliance } = rig.open;
  const [compiled = { rules: [] }] = compliance.definitions();
  return rulesDescriptorOf(await compliance.run('all'), compiled);
}

test.each([
  [10, { why: expect.stringContaining('It matters.'), differences: [{ found: 'nothing' }] }],
  [150, { why: '', reason: '', differences: [{ found: 'nothing' }] }],
  [256, { why: '', reason: 'see the node for details', differences: [] }],
])('a file of %i rules reports as much detail as fits a document', async (count, told) => {
  const card = await cardOf(count);
  expect(JSON.stringify(card).length).toBeLessThanOrEqual(DOCUMENT_LENGTH_MAX);
  expect(card.rules.at(-1)).toMatchObject({ name: `rule ${count - 1}`, state: 'drifted', ...told });
});

test('a file with too many rules to report is rejected on load', async () => {
  await expect(cardOf(257)).rejects.toThrow('Unknown rule set');
  expect(rig.log.lines[0]?.fields.reason).toContain('at most 256 rules');
});

test('a rule is reported with its version, and a report without one still parses', async () => {
  const card = await cardOf(1);
  expect(card.rules[0]?.version).toMatch(/^[0-9a-f]{12}$/);
  const rules = card.rules.map(({ version: _version, ...rule }) => rule);
  expect(readDocument('rules', JSON.stringify({ ...card, rules }))?.rules[0]?.version).toBe('');
});

test('an error for a missing service is marked, except for a server that rejects the mark', async () => {
  rig = new SiteRig();
  rig.deploy({ generators: { b: { text: "{{ service_members('db') | length }}" } } });
  const { generators } = rig.open;
  const card = rulesDescriptorOf(await generators.run('b'), generators.definitions()[0]);
  const ruleAt = (protocol: number) => {
    const document = { kind: 'rules', key: card.id, json: JSON.stringify(card) };
    return readDocument('rules', documentForProtocol(protocol, document).json)?.rules[0];
  };
  expect(ruleAt(15)).toMatchObject({ state: 'error', isDependent: true });
  expect(ruleAt(14)).not.toHaveProperty('isDependent');
});

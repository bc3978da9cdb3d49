import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { conditionOf, problemReportOf } from '@/agent/alerting/fallback/problem-registry';
import { compileCheck } from '@/agent/monitoring/checks/compiled-check';
import { LastGoodCache } from '@/agent/packs/last-good-cache';
import { loadPackTree } from '@/agent/packs/pack-loader';
import { checkDescriptorOf } from '@/agent/reporting/check-descriptor';
import { packValidators } from '@/agent/runtime/pack-validators';
import { routesOrDefault } from '@/common/alerting/alert-route';
import { checkResult } from '@/common/monitoring/check';
import { resolveTraits } from '@/common/monitoring/legacy-meaning';
import { documentForProtocol } from '@/common/protocol/node-document';
import { HOUR, settingsOf, Watchroom } from '@/tests/common/alerting/engine/fleet';
import { shippedPacks } from '@/tests/support/pack-parameters';
import { language } from './check-file';
import { RunningChecks } from './running-checks';

const manifest = (name: string, more = '') => `name: ${name}\nversion: 1.0.0\nsummary: A\n${more}`;

/** Loads one set of files for each level, lowest first. */
function treeOf(...levels: Record<string, string>[]) {
  const places = levels.map((files, at) => ({
    level: at === 0 && levels.length > 1 ? 'core' : 'local',
    path: `/${at}`,
    files: Object.entries(files).map(([path, text]) => ({ path, text })),
  }));
  return loadPackTree({
    places,
    memory: new LastGoodCache(),
    validators: packValidators(language),
  });
}

const SHOP = {
  'shop/pack.yaml': manifest('shop', 'service: { check: up, units: [shop.service] }'),
  'shop/checks/up.yaml': `summary: Shop
critical_if: "{{collector.shop.up}} == 0"
critical_output: the shop is closed
reason_code: "{{collector.shop.why}}"
traits: { names_subject: true }`,
  'shop/checks/orders.yaml': `summary: Orders
critical_if: "{{collector.shop.orders}} == 0"
explained_by: [{ check: shop.up, cause_reason: timeout }]`,
  'shop/checks/units.yaml': `summary: Units
for_each: "{{collector.units.running}}"
critical_if: "{{item.name}} in {{collector.units.failed}}"
when_missing: critical
traits: { item_kind: unit }`,
};

const HEALTHY = {
  shop: { up: 1, orders: 1, why: '' },
  units: { running: ['cron.service', 'shop.service', 'shop@eu.service'], failed: [] },
};

async function runShop(shop: object, units: object) {
  const agent = new RunningChecks(treeOf(SHOP).packs[0]);
  agent.data = HEALTHY;
  await agent.collect(2);
  agent.data = { shop: { ...HEALTHY.shop, ...shop }, units: { ...HEALTHY.units, ...units } };
  await agent.collect(3);
  return agent;
}

function alertTitles(agent: RunningChecks): string[] {
  const room = new Watchroom(settingsOf({ routes: routesOrDefault([], ['mail']) }));
  const metadata = { id: 'h1', name: 'h1', zone: 'lan', groups: [], roles: [] };
  const { failing } = problemReportOf('h1', agent.runner.reports()).subjects;
  for (const problem of failing) room.see(conditionOf(problem, { metadata }));
  room.pass(HOUR);
  return room.sent.flatMap(({ message }) => message.incidents.map(({ title }) => title)).sort();
}

test.each([
  ['its unit', { up: 0 }, { failed: ['shop.service'] }, 1],
  ['a check that it explains', { up: 0, orders: 0, why: 'timeout' }, {}, 1],
  ['a check that it explains only for another reason', { up: 0, orders: 0, why: 'refused' }, {}, 2],
  ['another unit', { up: 0 }, { failed: ['cron.service'] }, 2],
])("a custom pack's service fails together with %s", async (_, shop, units, count) => {
  const titles = alertTitles(await runShop(shop, units));
  expect(titles).toHaveLength(count);
  expect(titles).toContain('h1: the shop is closed');
});

test('a missing unit is left to its service only while that reports an outage', async () => {
  const stopped = { running: ['cron.service'] };
  expect((await runShop({ up: 0 }, stopped)).states('units')).toEqual({
    'cron.service': 'ok',
    'shop@eu.service': 'critical',
  });
  expect((await runShop({}, stopped)).states('units')).toMatchObject({
    'shop.service': 'critical',
  });
});

test('results name their reason and their failed collector, also after a restart', async () => {
  const agent = await runShop({ up: 0, why: 'timeout' }, {});
  agent.data.units = 'error';
  await agent.collect();
  const codes = () =>
    ['up', 'orders', 'units']
      .map((name) => agent.runner.report(name))
      .map(({ reasonCode, failedCollector }) => reasonCode ?? failedCollector);
  expect(codes()).toEqual(['timeout', undefined, 'units']);
  agent.restart();
  expect(codes()).toEqual(['timeout', undefined, 'units']);
  // An agent of version 0.3.0 reads the stored results with this strict schema.
  const { checks } = JSON.parse(readFileSync(join(agent.directory, 'checks.json'), 'utf8'));
  for (const { last } of Object.values(checks))
    checkResult.extend({ atMs: z.number() }).parse(last);
});

test('a copy of a manifest or a check without the declarations inherits them', () => {
  const { packs, faults } = treeOf(SHOP, {
    'shop/pack.yaml': manifest('shop'),
    'shop/checks/up.yaml': 'summary: Mine\ncritical_if: "True"\ntraits: { gates_changes: no }',
  });
  const check = compileCheck(
    packs[0].files.checks.find(({ name }) => name === 'up'),
    language,
  );
  expect(faults).toEqual([]);
  expect(check.definition.reasonCode).toBe('{{collector.shop.why}}');
  expect(check.traits).toEqual({
    ...{ service: 'shop', units: ['shop'], canForget: true },
    ...{ namesSubject: true, gatesChanges: false },
  });
});

test.each([
  ['pack.yaml', manifest('shop', 'service: { check: upp }'), /no check upp; did you mean up/],
  ['pack.yaml', manifest('shop', 'service: { check: up, units: [a b] }'), /systemd unit/],
  ['pack.yaml', manifest('shop', 'service: { check: up, port: 70000 }'), /port/],
  ['pack.yaml', manifest('shop', 'service: { check: up, name: My_Shop }'), /such as web-shop/],
  [
    'pack.yaml',
    manifest('shop', 'service: { check: up, port: "{{parameters.prot}}" }'),
    /no integer parameter prot/,
  ],
  [
    'pack.yaml',
    manifest('shop', 'service: { check: up, probe: { http: "{{parameters.prot}}" } }'),
    /service\.probe: .* no integer parameter prot/,
  ],
  ['checks/a.yaml', 'traits: { name_subject: true }', /has no name_subject/],
  ['checks/a.yaml', 'traits: { item_kind: unit }', /item_kind requires for_each/],
  ['checks/a.yaml', 'explained_by: [{ check: up }]', /a check with its pack/],
  ['checks/a.yaml', 'reason_code: Timed out', /a reason code such as timeout/],
])('%s with %j is refused', (file, text, message) => {
  const whole = file === 'pack.yaml' ? text : `summary: A\ncritical_if: "True"\n${text}`;
  const { faults } = treeOf({ ...SHOP, [`shop/${file}`]: whole });
  expect(faults.map((fault) => fault.message).join()).toMatch(message);
});

test("an older agent's built-in checks mean what the current ones declare", () => {
  for (const file of shippedPacks().flatMap(({ files }) => files.checks)) {
    const { id, traits } = compileCheck(file, language);
    // Only their own agent reads these two kinds.
    if (['system.agent', 'system.rules'].includes(id)) continue;
    // No older agent has them.
    if (
      [
        'system.crashes',
        'linux.links',
        'linux.unclean-reboot',
        'linux.listeners',
        'linux.service-programs',
        'linux.user-services',
      ].includes(id)
    )
      continue;
    if (id.endsWith('.replication-sources')) continue;
    // Their relations to a discarded channel and to a thin pool are newer than the frozen adapter.
    if (['mysql.writes', 'linux.read-only'].includes(id)) continue;
    // Comparisons with the past are newer than traits.
    if (traits.isDelayed) continue;
    // The services of an older agent are not probed.
    expect(resolveTraits(id, undefined), id).toEqual({ ...traits, explainsProbes: undefined });
  }
});

test('an older server gets a definition without traits', () => {
  const descriptor = checkDescriptorOf(
    compileCheck(treeOf(SHOP).packs[0].files.checks[0], language),
  );
  const document = { kind: 'check', key: descriptor.id, json: JSON.stringify(descriptor) };
  const { traits: _, ...older } = descriptor;
  expect(JSON.parse(documentForProtocol(12, document).json)).toEqual(older);
  expect(documentForProtocol(13, document)).toBe(document);
});

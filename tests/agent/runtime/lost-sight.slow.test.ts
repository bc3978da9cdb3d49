// @module-tag linux
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Agent } from '@/agent/agent';
import { openIdentity } from '@/agent/cluster/identity';
import { systemGossip } from '@/agent/cluster/system-gossip';
import { alertSettings } from '@/agent/config/alert-settings';
import { resolveConfig } from '@/agent/config/config';
import { packLocations } from '@/agent/packs/pack-locations';
import { PackStore } from '@/agent/packs/pack-store';
import { processMeter } from '@/agent/platform/process-meter';
import { packValidators } from '@/agent/runtime/pack-validators';
import { newEpoch } from '@/agent/uplink/epoch';
import { createUplink } from '@/agent/uplink/uplink';
import { seededRandom } from '@/common/base/random';
import { expectLostSightContract } from '../../server/alerting/lost-sight/contract';
import { FakeClock } from '../../support/fake-clock';
import { fileOperationsEnded } from '../../support/file-operations';
import { QuietLog } from '../../support/quiet-log';
import { recordedHost } from '../../support/recorded-host';

const MANIFEST = 'name: shop\nversion: 1.0.0\nsummary: Shop\n';
const CHECK = `summary: Queue\ninterval: 30s\ncritical_if: "file_exists('FAULT')"\n`;
const ITEMS = `${CHECK}for_each: "['orders']"\n`;
const DETECTOR = 'summary: Shop\nif: "True"\ngroups: [shop]\n';
const RULE =
  'summary: Clean\ninterval: 1m\nrules:\n  - type: file-line\n    name: mode\n    parameters: {file: MODE, line: good}\n';
const INVALID = 'summary: [';

/** A standalone agent with one channel and the pack `shop`. */
function host(files: Record<string, string>) {
  const dataDirectory = mkdtempSync(join(tmpdir(), 'opsbro-sight-'));
  const [clock, random, log] = [new FakeClock(), seededRandom(1), new QuietLog()];
  const at = (path: string) => join(dataDirectory, path);
  const write = (directory: string, texts: Record<string, string | null>) => {
    for (const [name, text] of Object.entries(texts)) {
      const path = at(join(directory, name));
      mkdirSync(dirname(path), { recursive: true });
      if (text === null) rmSync(path, { force: true });
      else writeFileSync(path, text.replace(/FAULT|MODE/, at));
    }
  };
  for (const name of ['pack', 'parameters', 'checks/agent', 'checks/rules'])
    write('core/system', { [`${name}.yaml`]: readFileSync(`packs/system/${name}.yaml`, 'utf8') });
  write('packs/local', { 'system/parameters.yaml': 'drift: all\n', 'shop/pack.yaml': MANIFEST });
  write('packs/local/shop', files);
  const alerts = alertSettings.parse({ channels: { ops: 'webhook+http://127.0.0.1:9/' } });
  const config = resolveConfig([{ alerts, gossip: { enabled: false } }], {
    dataDirectory,
    packsDirectory: at('core'),
  });
  const messages = [];
  let agent: Agent | undefined;
  onTestFinished(async () => {
    await agent?.stop('the test is over');
    await fileOperationsEnded();
    rmSync(dataDirectory, { recursive: true });
  });

  /** Edits the pack and restarts the agent, as an upgrade would. */
  const restartWith =
    (edits: Record<string, string | null>, laterEdits = {}) =>
    async () => {
      await agent?.stop('restart');
      write('packs/local/shop', edits);
      const shared = { clock, random, log, dataDirectory };
      const store = new PackStore({
        ...shared,
        places: packLocations(config),
        validators: packValidators,
      });
      const uplink = createUplink({
        ...shared,
        serverUrl: null,
        identity: openIdentity(dataDirectory),
        epoch: newEpoch(clock, random),
      });
      agent = new Agent({
        ...{ ...shared, config, uplink, version: '0.0.0', variables: {}, process: processMeter() },
        host: recordedHost('debian-12-nspawn'),
        packs: await store.open(),
        gossip: systemGossip(shared),
        ownerDirectory: dataDirectory,
        async courier(_, message) {
          messages.push(message);
          return { is: 'delivered', response: '' };
        },
      });
      agent.start();
      write('packs/local/shop', laterEdits);
      agent.usePacks(await store.open());
      for (let seconds = 0; seconds < 900; seconds += 5) {
        await clock.advance(5_000);
        await fileOperationsEnded();
      }
      return messages.splice(0);
    };
  const setFault = (isFailing: boolean) => () => {
    write('', { FAULT: isFailing ? '' : null, MODE: isFailing ? 'bad\n' : 'good\n' });
    return restartWith({})();
  };
  return { restartWith, setFault };
}

const [QUEUE, SHOP] = ['checks/queue.yaml', 'detectors/shop.yaml'];
const GROUPED = { [QUEUE]: `${CHECK}if_group: shop\n`, [SHOP]: DETECTOR };

test.each([
  [
    'a check with invalid YAML',
    { [QUEUE]: CHECK },
    { [QUEUE]: INVALID },
    /no longer loads.*queue.yaml/,
  ],
  [
    'a check with an unknown function',
    { [QUEUE]: CHECK },
    { [QUEUE]: CHECK.replace('file_', 'gone_') },
    /no longer loads/,
  ],
  ['a check with items', { [QUEUE]: ITEMS }, { [QUEUE]: INVALID }, /no longer loads/],
  [
    'an invalid manifest',
    { [QUEUE]: CHECK },
    { 'pack.yaml': INVALID },
    /no longer loads.*pack.yaml/,
  ],
  ['a missing manifest', { [QUEUE]: CHECK }, { 'pack.yaml': null }, /no longer loads/],
  [
    'a condition with an error',
    { [QUEUE]: CHECK },
    { [QUEUE]: `${CHECK}if: "int('x') > 0"` },
    /if: /,
  ],
  [
    'a list that cannot be read',
    { [QUEUE]: ITEMS },
    { [QUEUE]: `${CHECK}for_each: "[int('x')]"` },
    /for_each/,
  ],
  ['a detector with invalid YAML', GROUPED, { [SHOP]: INVALID }, /shop.yaml does not load/],
  [
    'a detector with an error',
    GROUPED,
    { [SHOP]: DETECTOR.replace('True', "int('x') > 0") },
    /detector shop.shop is failing/,
  ],
  [
    'a rule file',
    { 'compliance/mode.yaml': RULE },
    { 'compliance/mode.yaml': INVALID },
    /mode.yaml does not load/,
  ],
])(
  '%s',
  async (_, files, damage, words) => {
    const { restartWith, setFault } = host(files);
    expect(await setFault(false)()).toEqual([]);
    await expectLostSightContract({
      words,
      fail: setFault(true),
      lose: restartWith(damage),
      restart: restartWith({}),
      regain: restartWith({ 'pack.yaml': MANIFEST, ...files }),
      repair: setFault(false),
    });
  },
  120_000,
);

test.each([
  ['stops loading', INVALID, ['problem']],
  ['is removed', null, []],
  ['is disabled', `${CHECK}enabled: false\n`, []],
])(
  'a passing check that %s',
  async (_, text, kinds) => {
    const { restartWith } = host({ [QUEUE]: CHECK });
    expect(await restartWith({})()).toEqual([]);
    expect((await restartWith({ [QUEUE]: text })()).map(({ kind }) => kind)).toEqual(kinds);
  },
  120_000,
);

test('a restart that loses the last valid version does not resolve the alert of its file', async () => {
  const { restartWith } = host({ [QUEUE]: CHECK });
  const titles = async (step) =>
    (await step()).flatMap(({ incidents }) => incidents.map(({ title }) => title));
  expect(await titles(restartWith({}, { [QUEUE]: INVALID }))).toEqual([
    expect.stringContaining('does not load'),
  ]);
  expect(await titles(restartWith({}))).toEqual([expect.stringContaining('has no result')]);
}, 120_000);

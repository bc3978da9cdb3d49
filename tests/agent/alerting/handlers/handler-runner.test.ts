import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { HandlerRunner } from '@/agent/alerting/handlers/handler-runner';
import { PackStore } from '@/agent/packs/pack-store';
import { packValidators } from '@/agent/runtime/pack-validators';
import type { GroupChange } from '@/common/monitoring/detection';
import { FakeClock } from '../../../support/fake-clock';
import { QuietLog } from '../../../support/quiet-log';

let directory: string;
let clock: FakeClock;
let log: QuietLog;
let told: string[];
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-handlers-'));
  clock = new FakeClock();
  log = new QuietLog();
  told = [];
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** A handler in a local pack is plain JavaScript and needs no imports. */
function write(name: string, body: string): void {
  const folder = join(directory, 'core', 'watch', 'handlers');
  mkdirSync(folder, { recursive: true });
  const manifest = 'name: watch\nversion: 1.0.0\nsummary: Watches.\n';
  writeFileSync(join(directory, 'core', 'watch', 'pack.yaml'), manifest);
  const parameter = 'word: { type: string, default: hello, help: A word. }\n';
  writeFileSync(join(directory, 'core', 'watch', 'parameters.yaml'), parameter);
  const head = `name: '${name}', summary: 'Does it.'`;
  writeFileSync(join(folder, `${name}.mjs`), `export default { ${head}, ${body} };`);
}

async function open() {
  const places = [{ level: 'core', path: join(directory, 'core') }] as const;
  const packs = new PackStore({ clock, log, places, validators: packValidators });
  const runner = new HandlerRunner({
    clock,
    log,
    variables: {},
    node: () => ({ id: 'one', name: 'web-1', groups: ['web'] }),
    ran: (text) => told.push(text),
  });
  runner.use((await packs.open()).handlers);
  return runner;
}

function joined(group: string): { on: 'group'; change: GroupChange } {
  const change = { atMs: 1, change: 'added', group, source: 'detected', detector: 'x' } as const;
  return { on: 'group', change };
}

test('a handler receives its subscribed events in order, with its pack parameters', async () => {
  write(
    'greet',
    `on: ['group'], if: ({ change }) => change.group !== 'dull',
     handle: async ({ change }, { parameters, node }) =>
       parameters.text('word') + ' ' + change.group + ' on ' + node.name`,
  );
  const runner = await open();
  for (const group of ['db', 'dull', 'web']) runner.dispatch(joined(group));
  await clock.advance(0);
  expect(runner.reports()).toMatchObject([
    { id: 'watch.greet', state: 'ok', text: 'hello web on web-1', handled: 2, failed: 0 },
  ]);
});

test('throwing, hanging and broken handlers are isolated', async () => {
  write('bad', `on: ['group'], handle: async () => { throw new Error('no such host'); }`);
  write('endless', `on: ['group'], timeoutMs: 2000, handle: () => new Promise(() => {})`);
  write('good', `on: ['group'], handle: async () => 'done'`);
  write('odd', `on: ['weather'], handle: async () => 'done'`);
  const runner = await open();
  for (let count = 0; count < 150; count++) runner.dispatch(joined(`group-${count}`));
  await clock.advance(2_000);
  const [bad, endless, good, odd] = runner.reports();
  expect(bad).toMatchObject({ state: 'error', text: 'no such host', failed: 101, dropped: 49 });
  expect(endless).toMatchObject({ state: 'error', text: 'timed out after 2 s', failed: 1 });
  expect(good).toMatchObject({ state: 'ok', text: 'done' });
  expect(odd?.state).toBe('broken');
  expect(odd?.text).toMatch(/odd\.mjs:1:1: on: 0: .*check.*group.*node/);
  const warnings = log.lines.filter(({ message }) => message === 'a handler failed');
  expect(warnings).toHaveLength(2);
});

test('runs are reported to the timeline at most once a minute, with a count', async () => {
  write(
    'greet',
    `on: ['group'], handle: async ({ change }) => {
       if (change.group === 'bad') throw new Error('no such host');
       return 'greeted ' + change.group;
     }`,
  );
  const runner = await open();
  for (const group of ['db', 'web', 'mail']) {
    runner.dispatch(joined(group));
    await clock.advance(0);
  }
  await clock.advance(60_000);
  runner.dispatch(joined('bad'));
  await clock.advance(0);
  expect(told).toEqual([
    'ran the handler watch.greet: greeted db',
    'ran the handler watch.greet 3 times, which failed: no such host',
  ]);
});

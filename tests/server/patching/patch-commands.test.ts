import { expect, test } from 'vitest';
import { patchPlan } from '@/common/patching/patch-run';
import { PATCH_COMMANDS } from '@/server/cli/commands/patch';
import { FakeClock } from '../../support/fake-clock';

const RUN = {
  ...{ id: 7, plan: patchPlan.parse({ targets: 'web', updates: { kind: 'all' } }), counts: {} },
  ...{ untilMs: null, nextMs: null, scheduleId: null, isIncomplete: true },
};
const HOST = { name: 'web-2', wave: 1, reason: '', isOut: true, isTouched: true };
const cancelled = (host: object) => ({
  ...{ ...RUN, state: 'cancelled', reason: 'Cancelled by Ada.' },
  hosts: [{ ...HOST, ...host }],
});

/** @param views the server's responses, in order */
async function run(path: string, options: object, views: object[]) {
  const lines: string[] = [];
  const nothing = () => undefined;
  const patches = { get: { query: async () => views.shift() }, cancel: { mutate: nothing } };
  const error = await PATCH_COMMANDS.find((command) => command.path === path)
    .run({
      ...{ options, arguments: { run: 7 }, clock: new FakeClock() },
      client: () => ({ api: { patches } }),
      out: {
        line: (text: string) => lines.push(text),
        step: nothing,
        done: nothing,
        table: nothing,
      },
    } as never)
    .catch(({ message }) => message);
  return { lines, error, unread: views.length };
}

test('a cancel says what still happens', async () => {
  const { lines } = await run('patch cancel', {}, [
    cancelled({ state: 'installing', isStarted: true }),
  ]);
  expect(lines.at(-1)).toMatch(/^web-2 finishes its installation, does not reboot/);
});

test('--wait outlasts an active host of a cancelled run', async () => {
  const views = [cancelled({ state: 'verifying' }), cancelled({ state: 'updated', isOut: false })];
  expect(await run('patch show', { wait: true }, views)).toMatchObject({
    unread: 0,
    error: 'Patch run 7 is cancelled.',
  });
});

test('--wait does not wait for a host that waits for an operator', async () => {
  const view = { ...cancelled({ state: 'checking-roles', serving: 'verified' }), state: 'stopped' };
  const { error } = await run('patch show', { wait: true }, [view]);
  expect(error).toBe('Patch run 7 is incomplete.');
});

test('--wait fails for an incomplete run whose hosts are all updated', async () => {
  const view = { ...cancelled({ state: 'updated', isOut: false }), state: 'done', reason: '' };
  const { lines, error } = await run('patch show', { wait: true }, [view]);
  expect([lines[0], error]).toEqual([
    expect.stringContaining('done, incomplete'),
    'Patch run 7 is incomplete. To exit with 0 in this case, add --allow-incomplete.',
  ]);
});

test.each([
  ['done', 'updated', undefined],
  ['done', 'current', undefined],
  ['done', 'skipped', 'Patch run 7 is incomplete.'],
  ['done', 'released', 'Patch run 7 is incomplete.'],
  ['stopped', 'failed', 'Patch run 7 is incomplete.'],
  ['cancelled', 'updated', 'Patch run 7 is cancelled.'],
])(
  'with --allow-incomplete, a %s run whose host is %s gives the error %s',
  async (state, host, expected) => {
    const view = {
      ...cancelled({ state: host, isOut: false }),
      state,
      reason: 'It needs a reboot.',
    };
    const { error } = await run('patch show', { wait: true, allowIncomplete: true }, [view]);
    expect(error).toBe(expected);
  },
);

test('a paused run is not shown as running', async () => {
  const view = { ...cancelled({ state: 'waiting' }), state: 'running', isPaused: true };
  const { lines } = await run('patch show', {}, [view]);
  expect(lines[0]).toMatch(/^Patch run 7: paused\./);
});

import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { DAY_MS } from '@/common/base/duration';
import { type Expire, Lifecycle } from '@/server/platform/jobs/lifecycle';
import { RetentionJob } from '@/server/platform/jobs/retention-job';
import { type ConsoleRig, startConsoleRig, writeTexts } from '../../support/console-rig';

const NOTES = { 'linux/notes.md': 'Ours.' };
const HEARTBEAT = { type: 'heartbeat', period: '1d' } as const;
/** Paused, so that nothing is requested. */
const SECURED = {
  type: 'http',
  target: 'http://127.0.0.1:1/a',
  bearer: `\${TOKEN}`,
  paused: true,
} as const;

let rig: ConsoleRig;
let expiries: Expire[];
let name: string;
let count = 0;

beforeAll(async () => {
  const registered = vi.spyOn(Lifecycle.prototype, 'onExpire');
  // The tests run the expiries by date, without the job that counts running time.
  const watched = vi.spyOn(RetentionJob.prototype, 'watchClock').mockResolvedValue();
  const started = vi.spyOn(RetentionJob.prototype, 'start').mockReturnValue();
  rig = await startConsoleRig();
  expiries = registered.mock.calls.flatMap(([data, run]) =>
    data.includes('monitors') ? [run] : [],
  );
  for (const spy of [registered, watched, started]) spy.mockRestore();
});
afterAll(() => rig[Symbol.asyncDispose]());
beforeEach(async () => {
  await rig.clear();
  name = `job-${++count}`;
});

const path = () => `monitors/targets/${name}.yaml`;
const push = (folder: string, ...flags: string[]) =>
  rig.run('packs', 'push', folder, '--reason', 'Test', ...flags);
const save = (definition: object = HEARTBEAT, more = {}) =>
  rig.api.monitors.save({ name, definition, ...more } as never);
const get = () => rig.api.monitors.get({ name });
const status = async (url: string) => (await fetch(url)).status;
const rollBack = async (revision: number) =>
  expect(await rig.run('packs', 'rollback', String(revision), '--reason', 'Back')).toMatchObject({
    code: 0,
  });
const expire = async (days: number) => {
  for (const run of expiries) await run(Date.now() + days * DAY_MS);
};
const events = async () =>
  (
    await rig.server.database.query(
      'SELECT at, state, output FROM "MonitorEvent" WHERE name = $1 ORDER BY at',
      [name],
    )
  ).rows;
const soon = <Value>(read: () => Promise<Value>) =>
  expect.poll(read, { timeout: 5_000, interval: 20 });

/** Creates a heartbeat monitor that has failed once and recovered. */
async function heartbeatWithHistory(): Promise<{ url: string; revision: number }> {
  const { revision } = await save();
  const url = (await get()).heartbeatUrl ?? '';
  expect([await status(`${url}/fail`), await status(url)]).toEqual([200, 200]);
  return { url, revision };
}

describe('edits made on the server', () => {
  test.each([[[]], [['--json']], [['--waves', '1, all']]])(
    'refuse a first push with %j',
    async (flags) => {
      const { revision } = await save();
      const { code, stderr } = await push(rig.folder(NOTES), ...flags);
      expect([code, stderr]).toEqual([1, expect.stringContaining(path())]);
      expect(await rig.revision()).toBe(revision);
    },
  );

  test('refuse a first push that overwrites them, also in a zone', async () => {
    const scope = ['--scope', 'zone:default'];
    await rig.run('packs', 'set', 'linux', 'memory_warning=70', ...scope);
    const folder = rig.folder({ 'linux/parameters.yaml': 'memory_warning: 80\n' });
    expect((await push(folder, ...scope)).stderr).toMatch(
      /linux\/parameters\.yaml.*pull --scope zone:default/,
    );
  });

  test('refuse the same push again after its rollback', async () => {
    const { revision } = await save();
    const folder = rig.folder(NOTES);
    expect(await push(folder, '--replace')).toMatchObject({ code: 0 });
    await rollBack(revision);
    expect((await push(folder)).stderr).toContain(path());
  });

  test('are listed alike by the preview and the push', async () => {
    await push(rig.folder({ ...NOTES, 'linux/old.md': '' }));
    await save();
    const folder = rig.folder({ 'linux/notes.md': 'New.' });
    const { stdout } = await rig.run('packs', 'preview', folder);
    expect(stdout.split('\n')).toEqual([
      'overwrite linux/notes.md',
      'remove linux/old.md',
      'remove monitors/pack.yaml (edited on the server)',
      `remove ${path()} (edited on the server)`,
      expect.stringMatching(/^A push without --replace would be refused/),
    ]);
    const preview = JSON.parse((await rig.run('packs', 'preview', folder, '--json')).stdout);
    expect(preview).toMatchObject({ needsReplace: true, faults: [], files: { length: 4 } });
    expect(JSON.parse((await push(folder, '--replace', '--json')).stdout).files).toEqual(
      preview.files,
    );
  });

  test('can be pulled and changed, but not dropped or changed unseen', async () => {
    const file = 'linux/parameters.yaml';
    const set = (value: number) => rig.run('packs', 'set', 'linux', `memory_warning=${value}`);
    const folder = rig.folder({ [file]: 'memory_warning: 50\n' });
    const pushing = async (value: number) => {
      writeTexts(folder, { [file]: `memory_warning: ${value}\n` });
      return (await push(folder)).code;
    };
    await push(folder);
    await set(60);
    await rig.run('packs', 'pull', folder);
    expect(await pushing(50)).toBe(1);
    rmSync(join(folder, file));
    expect((await push(folder)).code).toBe(1);
    expect(await pushing(61)).toBe(0);
    await set(70);
    expect(await pushing(62)).toBe(1);
  });

  test.each([() => path(), () => 'monitors/targets', () => 'monitors'])(
    'can be pulled and removed by the first push: %#',
    async (removed) => {
      await save();
      const folder = rig.folder(NOTES);
      await rig.run('packs', 'pull', folder);
      rmSync(join(folder, removed()), { recursive: true });
      expect(await push(folder)).toMatchObject({
        code: 0,
        stdout: expect.stringContaining(`remove ${path()}`),
      });
    },
  );

  test('that were pulled and then deleted ask for --replace, not for another pull', async () => {
    const folder = rig.folder(NOTES);
    await push(folder);
    await save();
    await rig.run('packs', 'pull', folder);
    rmSync(join(folder, 'monitors'), { recursive: true });
    const { code, stderr } = await push(folder);
    expect([code, stderr]).toEqual([
      1,
      expect.stringMatching(/you pulled .* push with --replace/s),
    ]);
    expect(stderr).not.toContain('packs pull');
    // An edit that the folder has not seen still needs a pull, and is named alone.
    await save({ ...HEARTBEAT, period: '2d' }, { name: 'later' });
    expect((await push(folder)).stderr).toMatch(/folder: monitors\S+later\.yaml\. .*packs pull/s);
  });

  test.each([{ replace: true }, { name: 'later' }])(
    'are not removed if made after the pull: %j',
    async (more) => {
      await save();
      const folder = rig.folder(NOTES);
      await rig.run('packs', 'pull', folder);
      rmSync(join(folder, path()));
      await save({ ...HEARTBEAT, period: '2d' }, more);
      expect(await push(folder)).toMatchObject({
        code: 1,
        stderr: expect.stringContaining(`${more.name ?? name}.yaml`),
      });
    },
  );

  test('are protected from a folder without a pull record, whose edits survive the advised pull', async () => {
    await save();
    const edit = { [path()]: 'type: heartbeat\nperiod: 3d\n', ...NOTES };
    const folder = rig.folder({ ...(await rig.texts()), ...edit });
    await save(HEARTBEAT, { name: 'unseen' });
    const deployed = await rig.texts();
    expect(await push(folder)).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/unseen\.yaml.*packs pull.*\.replaced.*push again.*--replace/),
    });
    const { kept } = JSON.parse((await rig.run('packs', 'pull', folder, '--json')).stdout);
    cpSync(kept, folder, { recursive: true });
    expect(await push(folder)).toMatchObject({ code: 0 });
    expect(await rig.texts()).toEqual({ ...deployed, ...edit });
  });

  test('need no flag once they are in the folder', async () => {
    await save();
    const folder = rig.folder(NOTES);
    await rig.run('packs', 'pull', folder);
    expect(await push(folder)).toMatchObject({ code: 0 });
  });
});

describe('a removed monitor', () => {
  test.each<[string, () => Promise<unknown>]>([
    ['the API', () => rig.api.monitors.remove({ name })],
    ['a selection', () => rig.api.monitors.removeMany({ names: [name] })],
    ['a push', () => push(rig.folder(NOTES), '--replace')],
    ['a rollback', () => rollBack(0)],
  ])('gets its URL and history back after removal by %s', async (_, remove) => {
    const { url, revision } = await heartbeatWithHistory();
    const history = await events();
    await remove();
    await soon(() => status(url)).toBe(404);
    await expire(29);
    await rollBack(revision);
    await soon(async () => (await get()).heartbeatUrl).toBe(url);
    // Neither the old success nor the time in between counts.
    expect((await get()).status).toMatchObject({ state: 'pending' });
    expect((await events()).slice(0, history.length)).toEqual(history);
    expect(await status(url)).toBe(200);
  });

  test.each<[string, () => Promise<unknown>]>([
    ['its removal', () => rig.api.monitors.remove({ name })],
    [
      'a new target',
      () =>
        save(
          { ...SECURED, target: 'http://127.0.0.1:1/b' },
          { replace: true, secrets: { TOKEN: 'b' } },
        ),
    ],
  ])('gets its secret back after %s, for 30 days', async (_, change) => {
    const { revision } = await save(SECURED, { secrets: { TOKEN: 'a' } });
    for (const [days, secrets] of [
      [29, ['TOKEN']],
      [31, []],
    ] as const) {
      await change();
      await expire(days);
      await rollBack(revision);
      expect([days, (await get()).storedSecrets]).toEqual([days, secrets]);
    }
  });

  test('does not take the secret of a running monitor with it', async () => {
    await save(SECURED, { secrets: { TOKEN: 'a' } });
    await expire(400);
    expect((await get()).storedSecrets).toEqual(['TOKEN']);
  });

  test('is deleted after 30 days', async () => {
    const { url, revision } = await heartbeatWithHistory();
    await rig.api.monitors.remove({ name });
    await expire(31);
    await rollBack(revision);
    await soon(async () => (await get()).heartbeatUrl).not.toBeNull();
    expect([await status(url), (await events()).length]).toEqual([404, 1]);
  });

  test('is restored by a rollback to before an edit', async () => {
    const { url, revision } = await heartbeatWithHistory();
    await save({ ...HEARTBEAT, period: '2d' }, { replace: true });
    await rig.api.monitors.remove({ name });
    await rollBack(revision);
    await soon(async () => (await get()).heartbeatUrl).toBe(url);
  });

  test('is restored by a file with the same title and target', async () => {
    const { url } = await heartbeatWithHistory();
    await rig.api.monitors.remove({ name });
    await push(rig.folder({ [path()]: 'type: heartbeat\nperiod: 1d\ngrace: 2h\n' }), '--replace');
    await soon(async () => (await get()).heartbeatUrl).toBe(url);
  });

  test('leaves nothing to a monitor that is created under its name, and can still be restored', async () => {
    const { url, revision } = await heartbeatWithHistory();
    await rig.api.monitors.remove({ name });
    await save();
    const fresh = (await get()).heartbeatUrl ?? '';
    // Saving the form again must not bring a leaked URL back.
    const { revision: later } = await save(HEARTBEAT, { replace: true });
    expect([await status(url), (await events()).length]).toEqual([404, 1]);
    await rollBack(revision);
    await soon(async () => [await status(url), await status(fresh)]).toEqual([200, 404]);
    await rollBack(later);
    await soon(async () => [await status(url), await status(fresh)]).toEqual([404, 200]);
  });

  test('does not give its secret to another target under its name', async () => {
    await save(SECURED, { secrets: { TOKEN: 'a' } });
    await rig.api.monitors.remove({ name });
    const other = { ...SECURED, target: 'http://127.0.0.1:1/other' };
    await expect(save(other)).rejects.toThrow(/secret TOKEN/);
    await push(rig.folder({ [path()]: JSON.stringify(other) }), '--replace');
    expect((await get()).storedSecrets).toEqual([]);
    await expect(rig.api.monitors.test({ name, definition: other })).rejects.toThrow(
      /secret TOKEN/,
    );
  });
});

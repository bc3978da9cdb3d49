// Replays what Docker sends. See tests/services/container-logs.test.ts.
import { createServer, type ServerResponse } from 'node:http';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { LastOutput } from '@/agent/collectors/logs/last-output';
import logAlerts from '@/packs/system/collectors/log_alerts';
import { PackRig } from '../pack-rig';

const stamp = (second: number) => `2026-01-01T00:00:0${second}.000000000Z `;
const PART = 'x'.repeat(16_384);

/**
 * A Docker whose containers have a terminal, and a log alert on the name `shop`.
 * @param onFollow responds to the requests that follow a log's tail
 */
async function watching(pattern = 'ERROR', onFollow?: (response: ServerResponse) => void) {
  const rig = new PackRig('system', logAlerts);
  const containers = new Map<string, { name: string; log: string; StartedAt?: string }>();
  const events: object[] = [];
  const server = createServer((request, response) => {
    const [, kind, wanted, part] = String(request.url).split(/[/?]/);
    const [Id, found] =
      [...containers].find(([id, { name }]) => wanted === id || wanted === name) ?? [];
    const State = { Running: true, StartedAt: found?.StartedAt };
    const inspect = { Id, Name: `/${found?.name}`, RestartCount: 0, Config: { Tty: true }, State };
    if (kind === 'events') response.end(events.map((each) => `${JSON.stringify(each)}\n`).join(''));
    else if (found === undefined) response.writeHead(404).end();
    else if (onFollow && /follow=1&tail=\d/.test(String(request.url))) onFollow(response);
    else response.end(part === 'logs' ? found.log : JSON.stringify(inspect));
  });
  const socket = join(rig.directory, 'docker.sock');
  await new Promise((resolve) => server.listen(socket, resolve));
  onTestFinished(() => {
    rig.restart();
    server.close().closeAllConnections();
  });
  rig.parameters = { 'docker.socket': socket, 'docker.find_engines': false };
  rig.watch = { log: { source: 'container:shop', pattern, window: '1h' } };
  const idOf = (letter: string) => letter.repeat(64);
  const event = (letter: string, Action = 'start', name = 'shop') => {
    const timeNano = (rig.host.wallMs() + 1) * 1e6;
    events.push({ Action, Actor: { ID: idOf(letter), Attributes: { name } }, timeNano });
  };
  return {
    event,
    remove: (letter: string) => containers.delete(idOf(letter)),
    start(letter: string, log = '') {
      const container = { name: 'shop', log, StartedAt: stamp(0).trim() };
      containers.set(idOf(letter), container);
      event(letter);
      return container;
    },
    /** The matches and gaps after a run. */
    async run() {
      await rig.check('watch');
      const { samples } = rig.runner.tree('log_alerts');
      return ['.matches', '.gaps'].map(
        (end) => samples.find(({ series }) => series.path.endsWith(end)).value,
      );
    },
  };
}

test.each([
  ['while the name is unused', ['start', 'shop'], false, 1],
  ['beside a container that keeps the name', ['start', 'shop'], true, 1],
  ['that was renamed to the name', ['rename', 'shop'], true, 1],
  ['with another name', ['start', 'shop2'], true, 0],
])('a container between two runs %s', async (_, [action, name], exists, gaps) => {
  const docker = await watching();
  if (exists) docker.start('a');
  await docker.run();
  docker.event('b', action, name);
  expect(await docker.run()).toEqual([0, gaps]);
  expect(await docker.run()).toEqual([0, gaps]);
});

test.each([
  ['a replacement is no gap', false, 0],
  ['a restart just before a replacement is a gap', true, 1],
])('%s', async (_, restarts, gaps) => {
  const docker = await watching();
  docker.start('a');
  await docker.run();
  if (restarts) docker.event('a');
  // The removal could precede the follower's request, so its result is given.
  using _of = vi
    .spyOn(LastOutput.prototype, 'of')
    .mockResolvedValue({ entries: [], isWhole: true, hasEnd: true });
  docker.remove('a');
  docker.start('b', `${stamp(1)}ERROR\r\n`);
  expect(await docker.run()).toEqual([1, gaps]);
});

const lastLine = (second: number) => `${stamp(second)}ERROR\r\n`;

test.each<[string, (response: ServerResponse) => void, number[]]>([
  ['one line', (response) => response.end(lastLine(1)), [1, 0]],
  ['a burst', (response) => response.end(lastLine(1).repeat(500)), [500, 0]],
  ['two parts', (response) => response.write(lastLine(1), () => response.end(lastLine(2))), [2, 0]],
  ['no line', (response) => response.end(), [0, 0]],
  ['a broken connection', (response) => response.destroy(), [0, 1]],
  ['no end', (response) => response.write(lastLine(1)), [1, 1]],
])('the output of a removed container arrives after the run began: %s', async (_, send, counts) => {
  const followers: ServerResponse[] = [];
  const docker = await watching('ERROR', (response) => followers.push(response));
  docker.start('a');
  await docker.run();
  await expect.poll(() => followers).toHaveLength(1);
  docker.remove('a');
  const { of } = LastOutput.prototype;
  using _of = vi.spyOn(LastOutput.prototype, 'of').mockImplementation(function (...values) {
    const result = of.apply(this, values);
    send(followers[0]);
    return result;
  });
  expect(await docker.run()).toEqual(counts);
});

test('a rollback to a renamed container counts only its new lines', async () => {
  const docker = await watching();
  const old = docker.start('a', `${stamp(1)}old ERROR\r\n`);
  await docker.run();
  old.name = 'previous';
  await docker.run();
  old.name = 'shop';
  old.log += `${stamp(2)}new ERROR\r\n`;
  expect(await docker.run()).toEqual([1, 0]);
});

test.each([
  ['is kept', `${stamp(1)}first\r\n`, 0],
  ['was rotated away', '', 1],
])('the first line of a log that was empty %s', async (_, start, gaps) => {
  const docker = await watching();
  const container = docker.start('a');
  await docker.run();
  const first = { stream: 0, stamp: stamp(1).trim(), bytes: Buffer.from('first\r\n') };
  using _first = vi.spyOn(LastOutput.prototype, 'firstOf').mockReturnValue(first);
  container.log = `${start}${stamp(2)}second\r\n`;
  expect(await docker.run()).toEqual([0, gaps]);
});

test.each([
  ['a long line without a line break', `${PART}${stamp(1)}ERROR\r`, 'xERROR$'],
  ['a line after one', `${PART}${stamp(1)}x\r${stamp(2)}ERROR\r\n`, '^ERROR$'],
  ['a line after an empty last part', `${PART}${stamp(1)}${stamp(2)}ERROR\r\n`, '^ERROR$'],
  ['a line with an earlier time', `\r${stamp(0)}ERROR\r\n`, '0Z ERROR$'],
  ['a line with a later time', `until ${stamp(9)}ERROR\r\n`, '^until .*Z ERROR$'],
])('with a terminal, %s is counted once', async (_, output, pattern) => {
  const docker = await watching(pattern);
  const container = docker.start('a');
  await docker.run();
  container.log = `${stamp(1)}${output}`;
  expect(await docker.run()).toEqual([1, 0]);
  container.log += `${stamp(3)}more\r\n`;
  expect(await docker.run()).toEqual([1, 0]);
});

test('a restart after output without a line break is no gap', async () => {
  const docker = await watching('^ERROR$');
  const container = docker.start('a');
  await docker.run();
  container.log = `${stamp(1)}ERROR`;
  await docker.run();
  container.StartedAt = stamp(2).trim();
  container.log += `${stamp(3)}ERROR\r\n`;
  expect(await docker.run()).toEqual([2, 0]);
});

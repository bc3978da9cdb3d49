import { expect, test } from 'vitest';
import { UnmeasuredSpaceError } from '@/agent/collectors/host';
import {
  createSpaceReader,
  type FileSystemBlocks,
  type SpaceReader,
} from '@/agent/collectors/space-reader';
import { FakeClock } from '../../support/fake-clock';

const BLOCKS: FileSystemBlocks = {
  bsize: 4_096,
  blocks: 1_000,
  bfree: 300,
  bavail: 250,
  files: 64,
  ffree: 60,
};

/** File systems, some of which hang, and the requests that each received. */
function fileSystems(...dead: string[]) {
  const asked: string[] = [];
  const answers = new Map<string, (blocks: FileSystemBlocks) => void>();
  const ask = (path: string) => {
    asked.push(path);
    if (!dead.includes(path)) return Promise.resolve(BLOCKS);
    return new Promise<FileSystemBlocks>((resolve) => answers.set(path, resolve));
  };
  return { ask, asked, revive: (path: string) => answers.get(path)?.(BLOCKS) };
}

const control = async () => undefined;

test('space is counted in bytes', async () => {
  const reader = createSpaceReader(new FakeClock(), fileSystems().ask);
  expect(await reader.read('/')).toEqual({
    totalBytes: 4_096_000,
    freeBytes: 1_228_800,
    availableBytes: 1_024_000,
    files: 64,
    freeFiles: 60,
  });
});

test('an unresponsive file system times out after two seconds and is named', async () => {
  const clock = new FakeClock();
  const reader = createSpaceReader(clock, fileSystems('/mnt/dead').ask, control);
  const space = reader.read('/mnt/dead');
  const failure = expect(space).rejects.toThrow('Cannot read /mnt/dead: no response for 2 s');
  await clock.advance(2_000);
  await failure;
});

test('a file system that hangs is not asked again until it has answered', async () => {
  const clock = new FakeClock();
  const { ask, asked, revive } = fileSystems('/mnt/dead');
  const reader = createSpaceReader(clock, ask, control);
  const first = expect(reader.read('/mnt/dead')).rejects.toThrow('no response for');
  await clock.advance(10_000);
  await first;

  await expect(reader.read('/mnt/dead')).rejects.toThrow('no response for 10 s');
  expect(asked).toEqual(['/mnt/dead']);

  revive('/mnt/dead');
  await clock.advance(0);
  void reader.read('/mnt/dead');
  expect(asked).toEqual(['/mnt/dead', '/mnt/dead']);
});

test('concurrent callers share one request', async () => {
  const { ask, asked } = fileSystems();
  const reader = createSpaceReader(new FakeClock(), ask);
  const [one, two] = await Promise.all([reader.read('/'), reader.read('/')]);
  expect(one).toEqual(two);
  expect(asked).toEqual(['/']);
});

test('hung file systems never use the last thread: the fourth waits and names the blockers', async () => {
  const clock = new FakeClock();
  const dead = ['/mnt/a', '/mnt/b', '/mnt/c'];
  const { ask, asked, revive } = fileSystems(...dead);
  const reader = createSpaceReader(clock, ask, control);
  const lost = Promise.allSettled(dead.map((path) => reader.read(path)));
  const fourth = expect(reader.read('/home')).rejects.toThrow(
    'Cannot read /home: blocked by unresponsive mounts: /mnt/a, /mnt/b, /mnt/c',
  );
  await clock.advance(2_000);
  await Promise.all([lost, fourth]);
  expect(asked).toEqual(dead);

  revive('/mnt/b');
  await clock.advance(0);
  expect(asked).toEqual([...dead, '/home']);
  await expect(reader.read('/home')).resolves.toMatchObject({ totalBytes: 4_096_000 });
});

test('an invalid path fails with the system error', async () => {
  const reader = createSpaceReader(new FakeClock());
  await expect(reader.read('/there/is/no/such/path')).rejects.toThrow(
    'Cannot read /there/is/no/such/path: it does not exist',
  );
});

test('an agent that was paused during a call still gets its answer', async () => {
  const clock = new FakeClock();
  const { ask, revive } = fileSystems('/');
  const reader = createSpaceReader(clock, ask, control);
  const first = reader.read('/');
  clock.freeze(60_000);
  await clock.advance(0);
  const second = reader.read('/');
  revive('/');
  expect(await Promise.all([first, second])).toMatchObject([{ files: 64 }, { files: 64 }]);
});

test('a query of many calls is not blamed for the slow turns of a starved agent', async () => {
  const clock = new FakeClock();
  const { ask, revive } = fileSystems('/data', '/mnt/dead');
  const reader = createSpaceReader(clock, ask, control);
  const space = reader.read('/data');
  const dead = expect(reader.read('/mnt/dead')).rejects.toThrow('no response for');
  for (let turn = 0; turn < 30; turn++) {
    clock.freeze(980);
    await clock.advance(20);
  }
  revive('/data');
  expect(await space).toMatchObject({ files: 64 });
  await clock.advance(2_500);
  await dead;
});

/** Lets the agent run for a moment in each second. */
async function starve(clock: FakeClock, seconds: number): Promise<void> {
  for (let turn = 0; turn < seconds; turn++) {
    clock.freeze(980);
    await clock.advance(20);
  }
}

/** Reads a file system, and returns a function for the outcome so far. */
function outcomeOf(reader: SpaceReader, path: string): () => unknown {
  let outcome: unknown = 'waiting';
  reader.read(path).then(
    () => (outcome = 'measured'),
    (error) => (outcome = error instanceof UnmeasuredSpaceError ? 'unknown' : 'unresponsive'),
  );
  return () => outcome;
}

test('a hung mount is reported although the agent stays starved', async () => {
  const clock = new FakeClock();
  const dead = outcomeOf(createSpaceReader(clock, fileSystems('/nfs').ask, control), '/nfs');
  await starve(clock, 180);
  expect(dead()).toBe('waiting');
  await starve(clock, 120);
  expect(dead()).toBe('unresponsive');
});

test('a hung mount is reported by an agent that is starved on and off', async () => {
  const clock = new FakeClock();
  const dead = outcomeOf(createSpaceReader(clock, fileSystems('/nfs').ask, control), '/nfs');
  for (let spell = 0; spell < 4; spell++) {
    await starve(clock, 5);
    await clock.advance(500);
  }
  expect(dead()).toBe('unresponsive');
});

test('a starved agent does not blame a mount that waits behind hung ones', async () => {
  const clock = new FakeClock();
  const dead = ['/mnt/a', '/mnt/b', '/mnt/c'];
  const reader = createSpaceReader(clock, fileSystems(...dead).ask, control);
  const outcomes = [...dead, '/home'].map((path) => outcomeOf(reader, path));
  await starve(clock, 300);
  expect(outcomes.map((get) => get())).toEqual([...dead.map(() => 'unresponsive'), 'unknown']);
});

test('a pause in the last round does not blame the file system', async () => {
  const clock = new FakeClock();
  const { ask, revive } = fileSystems('/data');
  const data = outcomeOf(createSpaceReader(clock, ask, control), '/data');
  await clock.advance(1_999);
  clock.freeze(3_600_000);
  await clock.advance(0);
  revive('/data');
  await clock.advance(0);
  expect(data()).toBe('measured');
});

test('a slow thread pool does not blame the file system, although timers are on time', async () => {
  const clock = new FakeClock();
  const { ask, revive } = fileSystems('/data');
  const slow = () => new Promise<void>((resolve) => clock.after(400, resolve));
  const data = outcomeOf(createSpaceReader(clock, ask, slow), '/data');
  await clock.advance(30_000);
  revive('/data');
  await clock.advance(0);
  expect(data()).toBe('measured');
});

test('a mount that is known to hang stays reported once the agent is starved', async () => {
  const clock = new FakeClock();
  const reader = createSpaceReader(clock, fileSystems('/nfs').ask, control);
  outcomeOf(reader, '/nfs');
  await clock.advance(2_000);
  const again = outcomeOf(reader, '/nfs');
  await starve(clock, 1);
  expect(again()).toBe('unresponsive');
});

test('no file system is blamed while the thread pool answers no call at all', async () => {
  const clock = new FakeClock();
  const { ask, revive } = fileSystems('/');
  const space = createSpaceReader(clock, ask, () => new Promise(() => undefined)).read('/');
  await clock.advance(60_000);
  revive('/');
  expect(await space).toMatchObject({ files: 64 });
});

test.each([
  ['EACCES', true],
  ['EIO', false],
  ['ESTALE', false],
])('%s leaves the state of a file system unknown: %s', async (code, isUnknown) => {
  const ask = () => Promise.reject(Object.assign(new Error(code), { code }));
  const error = await createSpaceReader(new FakeClock(), ask)
    .read('/')
    .catch((error) => error);
  expect(error instanceof UnmeasuredSpaceError).toBe(isUnknown);
});

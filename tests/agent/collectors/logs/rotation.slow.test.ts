import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { logMatcher } from '@/common/monitoring/log-matcher';
import { TEST_SEED } from '../../../support/seed';
import { LogStory } from './log-story';

const LOGROTATE = '/usr/sbin/logrotate';
const ROUNDS = Number(process.env.OPSBRO_TEST_ROUNDS ?? 1);
const PATTERN = 'ERROR|FATAL 磁盘|s[a-z]+(ed|ow)$';

type Rotate = (story: LogStory, turn: number) => void | Promise<void>;

/** `TURN` stands for a new date, because logrotate refuses to overwrite a dated file. */
function logrotate(directives: string): Rotate {
  return async (story, turn) => {
    const { directory, path } = story;
    const lines = directives.replace('TURN', String(1_000 + turn)).split(', ');
    writeFileSync(`${directory}/conf`, `${path} {\nrotate 9\nmissingok\n${lines.join('\n')}\n}\n`, {
      mode: 0o600,
    });
    execFileSync(LOGROTATE, ['-f', '-s', `${directory}/state`, `${directory}/conf`]);
    if (/\bcopy(?:truncate)?\b/.test(directives)) return;
    // The writer keeps the renamed file until it is signalled.
    if (!/\bcompress\b|renamecopy|rotate 0/.test(directives.replace('compress, delay', ''))) {
      if (story.below(3) === 0) await story.run();
      story.write(story.below(2));
    }
    story.close();
  };
}

/** Closes the log, moves it to an archive and opens a new one, as logging libraries do. */
function library(archiveOf: (turn: number) => string, shift?: (logs: string) => void): Rotate {
  return (story, turn) => {
    const logs = dirname(story.path);
    const archive = `${logs}/${archiveOf(turn)}`;
    const plain = archive.replace(/\.gz$/, '');
    story.close();
    shift?.(logs);
    mkdirSync(dirname(archive), { recursive: true });
    renameSync(story.path, plain);
    story.open();
    if (plain === archive) return;
    writeFileSync(archive, gzipSync(readFileSync(plain)));
    rmSync(plain);
  };
}

function shiftUp(nameOf: (index: number) => string) {
  return (logs: string) => {
    for (let index = 8; index > 0; index--)
      if (existsSync(`${logs}/${nameOf(index)}`))
        renameSync(`${logs}/${nameOf(index)}`, `${logs}/${nameOf(index + 1)}`);
  };
}

function withGlob(glob: string, rotate: Rotate): Rotate {
  return Object.assign((story: LogStory, turn: number) => rotate(story, turn), { glob });
}

const MOVES = ['create', 'nocreate', 'copytruncate', 'renamecopy, create'];
const NAMES = [
  'start 1',
  'extension .log',
  'dateext, dateformat -%Y%m%d-TURN',
  'dateext, dateformat .%Y-%m-%d-TURN, extension .log',
  'olddir archive, createolddir',
];
const COMPRESSION = ['nocompress', 'compress', 'compress, delaycompress'];
const compressedWith = (program: string, extension: string) =>
  `create, compress, compresscmd /usr/bin/${program}, compressoptions -1, compressext ${extension}`;

const DIRECTIVES = [
  ...MOVES.flatMap((move) =>
    NAMES.flatMap((name) => COMPRESSION.map((compression) => [move, name, compression].join(', '))),
  ),
  'copy',
  'copy, compress',
  'create, start 0, notifempty',
  'create, addextension .log, compress',
  compressedWith('xz', '.xz'),
  compressedWith('xz', '.gz'),
  compressedWith('bzip2', '.bz2'),
  compressedWith('zstd', '.zst'),
];

const COMPLETE: Record<string, Rotate> = {
  ...Object.fromEntries(DIRECTIVES.map((each) => [`logrotate with ${each}`, logrotate(each)])),
  'Log4j with a date': library((turn) => `app-2027-01-${10 + turn}.log`),
  'Log4j with a month name': library((turn) => `app-${10 + turn}-Jan-2027.log`),
  'Log4j with an index': library(
    () => 'app-1.log',
    shiftUp((index) => `app-${index}.log`),
  ),
  'Log4j with a compressed index': library(
    () => 'app.1.log.gz',
    shiftUp((index) => `app.${index}.log.gz`),
  ),
  'Log4j with monthly folders': library(
    (turn) => `2027-0${turn >> 2}/app-01-01-2027-${turn}.log.gz`,
  ),
  Logback: library((turn) => `app.log.2027-01-01.${turn}.gz`),
  lumberjack: library((turn) => `app-2027-01-01T18-30-${10 + turn}.000.log.gz`),
  'a glob that matches the copies': withGlob('*.log', logrotate('copytruncate, extension .log')),
  'a glob that matches the archives': withGlob(
    'app*',
    logrotate('create, compress, delaycompress'),
  ),
  'a glob over dated files': withGlob('app*.log', (story, turn) => {
    story.close();
    if (turn % 2 === 1) execFileSync('gzip', [story.path]);
    story.path = story.path.replace(/app[\d-]*\.log$/, `app-2027-01-${10 + turn}.log`);
  }),
};

/** These destroy lines before the agent can read them. */
const LOSSY: Record<string, Rotate> = Object.fromEntries(
  [
    'create, rotate 0',
    'create, rotate 1',
    'copytruncate, rotate 0',
    'copytruncate, compress, rotate 1',
    'create, olddir ../elsewhere, createolddir',
  ].map((each) => [`logrotate with ${each}`, logrotate(each)]),
);

async function play(rotate: Rotate & { glob?: string }, seed: number, isLossy = false) {
  using story = new LogStory(seed);
  if (rotate.glob !== undefined) story.source = `${dirname(story.path)}/${rotate.glob}`;
  if (story.below(4) === 0) story.encoding = 'utf16le';
  story.open();
  await story.run();
  let turn = 0;
  const writeAndRotate = async () => {
    story.write(story.below(4));
    if (existsSync(story.path)) await rotate(story, turn++);
  };
  for (let step = 0; step < 5; step++) {
    // An empty log has no content that would reveal the loss of its archive.
    if (isLossy) {
      story.write(1);
      await story.run();
    }
    for (let left = story.below(4); left > 0; left--) await writeAndRotate();
    story.write(story.below(3));
    await story.run(story.below(4) === 0 ? 1 : undefined);
    if (story.below(2) === 0 || step % 2 === 1) await story.run();
  }
  await story.run();
  return { gaps: story.gaps, ...story.compare(PATTERN, logMatcher(PATTERN, false)) };
}

const seeds = (index: number) =>
  Array.from({ length: ROUNDS }, (_, round) => TEST_SEED * 1_000_000 + round * 1_000 + index);
const numbered = (modes: Record<string, Rotate>) =>
  Object.entries(modes).map(([name, rotate], index) => [name, rotate, index] as const);

describe
  .skipIf(!existsSync(LOGROTATE))
  .concurrent('compared with grep over everything written', () => {
    test.each(numbered(COMPLETE))(
      'each line is searched once under %s',
      async (_name, rotate, index) => {
        for (const seed of seeds(index)) {
          const { grep, ours, gaps } = await play(rotate, seed);
          expect({ seed, gaps, lines: ours }).toEqual({ seed, gaps: 0, lines: grep });
        }
      },
    );

    test.each(numbered(LOSSY))('a lost line is a gap under %s', async (_name, rotate, index) => {
      for (const seed of seeds(index)) {
        const { grep, ours, gaps } = await play(rotate, seed, true);
        expect(ours, `seed ${seed}`).toEqual(
          grep.filter((line) => gaps === 0 || ours.includes(line)),
        );
      }
    });
  });

import { execFileSync } from 'node:child_process';
import { closeSync, mkdirSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileCursor } from '@/agent/collectors/logs/file-cursor';
import { followFile } from '@/agent/collectors/logs/follow-file';
import { newReading } from '@/agent/collectors/logs/log-reading';
import { createSystemHost } from '@/agent/collectors/system-host';
import { seededRandom } from '@/common/base/random';
import { FakeClock } from '../../../support/fake-clock';

const WORDS = ['INFO served', 'ERROR échec', 'WARN slow', 'FATAL 磁盘上', 'INFO ошибок нет'];

/** A program that writes a log, and an agent that restarts before each of its runs. */
export class LogStory {
  readonly directory = mkdtempSync(join(tmpdir(), 'opsbro-log-'));
  readonly written: string[] = [];
  readonly searched: string[] = [];
  gaps = 0;
  path = join(this.directory, 'logs/app.log');
  source = this.path;
  flags = 'a';
  encoding: BufferEncoding = 'utf8';
  readonly #random;
  #file: number | undefined;
  #saved: string | undefined;

  constructor(seed: number) {
    this.#random = seededRandom(Math.imul(seed, 2_654_435_761));
    mkdirSync(join(this.directory, 'logs'));
  }

  [Symbol.dispose](): void {
    this.close();
    rmSync(this.directory, { recursive: true });
  }

  below(limit: number): number {
    return Math.floor(this.#random.next() * limit);
  }

  open(): void {
    this.#file ??= openSync(this.path, this.flags);
  }

  close(): void {
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
  }

  write(count: number): void {
    for (let left = count; left > 0; left--) {
      this.open();
      const padding = '.'.repeat(this.below(8) === 0 ? this.below(40_000) : this.below(60));
      const line = `${this.written.length} ${padding} ${WORDS[this.below(WORDS.length)]}`;
      this.written.push(line);
      writeSync(this.#file, Buffer.from(`${line}\n`, this.encoding));
    }
  }

  /** @param linesMax ends the run early, as its time limit does */
  async run(linesMax = Number.POSITIVE_INFINITY): Promise<void> {
    const reading = newReading();
    const end = this.searched.length + linesMax;
    const cursor = this.#saved && fileCursor.parse(JSON.parse(this.#saved));
    const next = await followFile(this.source, cursor, {
      reading,
      backlogBytesMax: 2 ** 26,
      onLine: (line) => this.searched.push(line) < end,
      complete: {
        host: createSystemHost(new FakeClock(Date.now())),
        signal: new AbortController().signal,
      },
    });
    this.#saved = JSON.stringify(next);
    this.gaps += reading.gaps;
    // File times advance only with the kernel's tick.
    await sleep(12);
  }

  /** The numbers of the lines that grep finds in everything written, and of those that we found. */
  compare(pattern: string, matcher: { test(line: string): boolean }) {
    const numbers = (lines: string[]) => lines.map(Number.parseFloat).sort((a, b) => a - b);
    const found = execFileSync('grep', ['-E', pattern], {
      input: [...this.written, '-1 ERROR'].join('\n'),
      encoding: 'utf8',
      env: { LC_ALL: 'C.UTF-8' },
      maxBuffer: 2 ** 26,
    });
    return {
      grep: numbers(found.trimEnd().split('\n').slice(0, -1)),
      ours: numbers(this.searched.filter((line) => matcher.test(line))),
    };
  }
}

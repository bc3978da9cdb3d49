import { setImmediate as turn } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { interleave, type Source } from '@/server/platform/live/interleave';
import { Mailbox } from '@/server/platform/live/mailbox';

/** Yields the values it is given and records whether it was closed. */
class Speaker {
  isEnded = false;
  #mailbox: Mailbox<string | Error> | undefined;
  readonly source: Source<string> = (signal) => this.#speak(signal);

  say(word: string | Error): void {
    this.#mailbox?.put(String(word), word);
  }

  async *#speak(signal: AbortSignal): AsyncGenerator<string> {
    this.#mailbox = new Mailbox(signal);
    try {
      for await (const words of this.#mailbox) {
        for (const word of words) {
          if (word instanceof Error) throw word;
          if (word === 'bye') return;
          yield word;
        }
      }
    } finally {
      this.isEnded = true;
    }
  }
}

function two(signal = new AbortController().signal) {
  const [a, b] = [new Speaker(), new Speaker()];
  const sources = Object.entries({ a: a.source, b: b.source });
  const all = interleave(sources, signal);
  return { a, b, all, first: all.next() };
}

describe('interleaved sources', () => {
  test('yield in their own order, and an idle one blocks no other', async () => {
    const { a, b, all, first } = two();
    for (const word of ['1', '2', '3']) b.say(word);
    const heard = [(await first).value, (await all.next()).value, (await all.next()).value];
    a.say('4');
    heard.push((await all.next()).value);
    expect(heard.map(String)).toEqual(['b,1', 'b,2', 'b,3', 'a,4']);
  });

  test('alternate when both have a backlog', async () => {
    const { a, b, all, first } = two();
    for (let word = 0; word < 100; word++) a.say(`${word}`);
    b.say('urgent');
    expect([(await first).value, (await all.next()).value]).toContainEqual(['b', 'urgent']);
  });

  test('all end when one fails, and the error propagates', async () => {
    const { a, b, first } = two();
    a.say(new Error('the database is away'));
    await expect(first).rejects.toThrow('the database is away');
    await turn();
    expect(b.isEnded).toBe(true);
  });

  test('all end when one does', async () => {
    const { a, b, first } = two();
    a.say('bye');
    expect((await first).done).toBe(true);
    await turn();
    expect(b.isEnded).toBe(true);
  });

  test('end on abort, including one with an unconsumed value', async () => {
    const ended = new AbortController();
    const { a, b, first } = two(ended.signal);
    a.say('1');
    await first;
    ended.abort();
    await turn();
    expect([a.isEnded, b.isEnded]).toEqual([true, true]);
  });

  test('end when another fails to start', async () => {
    const a = new Speaker();
    const refuse = () => {
      throw new Error('this session is over');
    };
    const all = interleave(Object.entries({ a: a.source, refuse }), new AbortController().signal);
    await expect(all.next()).rejects.toThrow('this session is over');
    await turn();
    expect(a.isEnded).toBe(true);
  });
});

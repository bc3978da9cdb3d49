import { getEventListeners } from 'node:events';
import { describe, expect, test } from 'vitest';
import { Mailbox } from '@/server/platform/live/mailbox';

const DONE = { done: true, value: undefined };

describe('a mailbox', () => {
  test('keeps the newest message of each key, in the order in which the keys came', async () => {
    const mailbox = new Mailbox<string>(undefined);
    mailbox.put('a', 'a1');
    mailbox.put('b', 'b1');
    mailbox.put('a', 'a2');
    expect((await mailbox.next()).value).toEqual(['a2', 'b1']);
    mailbox.put('b', 'b2');
    expect((await mailbox.next()).value).toEqual(['b2']);
  });

  test('lets its reader wait for the first message', async () => {
    const mailbox = new Mailbox<string>(undefined);
    const taken = mailbox.next();
    mailbox.put('a', 'a1');
    mailbox.put('b', 'b1');
    expect((await taken).value).toEqual(['a1', 'b1']);
  });

  test('drops the oldest key when there are too many', async () => {
    const mailbox = new Mailbox<number>(undefined, { keysMax: 3 });
    for (const number of [1, 2, 3, 4, 5]) mailbox.put(`key ${number}`, number);
    mailbox.put('key 3', 33);
    expect((await mailbox.next()).value).toEqual([33, 4, 5]);
  });

  test('yields nothing after abort, with or without a waiting reader', async () => {
    const ended = new AbortController();
    const mailbox = new Mailbox<string>(ended.signal);
    const waiting = mailbox.next();
    mailbox.put('a', 'too late to be read');
    ended.abort();
    expect(await waiting).toEqual(DONE);
    mailbox.put('a', 'late');
    expect(await mailbox.next()).toEqual(DONE);
    expect(await new Mailbox<string>(AbortSignal.abort()).next()).toEqual(DONE);
  });

  test('reports once that its reader left and is not retained by a long-lived signal', async () => {
    const { signal } = new AbortController();
    let closings = 0;
    {
      using mailbox = new Mailbox<string>(signal, { onClose: () => closings++ });
      mailbox.put('a', 'a1');
      for await (const _ of mailbox) break;
    }
    expect(closings).toBe(1);
    expect(getEventListeners(signal, 'abort')).toEqual([]);
  });
});

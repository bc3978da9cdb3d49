/** Gives values until the signal ends it. */
export type Source<Value> = (signal: AbortSignal) => AsyncIterable<Value>;

interface Turn<Name, Value> {
  readonly name: Name;
  readonly iterator: AsyncIterator<Value>;
  readonly result: Promise<IteratorResult<Value>>;
}

/**
 * The values of several sources as they come, each with the name of its source. A source is asked for its
 * next value when the last was taken, and a slow one holds up no other. When one ends or fails, all end.
 *
 * Not `Promise.race`: a source that says nothing for a month would keep every race that it lost.
 *
 * @throws what the first source that fails throws
 */
export async function* interleave<Name, Value>(
  sources: readonly (readonly [Name, Source<Value>])[],
  signal: AbortSignal,
): AsyncGenerator<readonly [Name, Value], void> {
  const ending = new AbortController();
  const iterators: AsyncIterator<Value>[] = [];
  const settled: Turn<Name, Value>[] = [];
  let wake = () => {};

  function ask(name: Name, iterator: AsyncIterator<Value>): void {
    const result = iterator.next();
    const queue = () => {
      settled.push({ name, iterator, result });
      wake();
    };
    result.then(queue, queue);
  }

  function end(): void {
    signal.removeEventListener('abort', end);
    ending.abort();
    for (const iterator of iterators.splice(0)) iterator.return?.().catch(() => undefined);
    wake();
  }

  if (signal.aborted) return;
  signal.addEventListener('abort', end);
  try {
    for (const [name, source] of sources) {
      const iterator = source(ending.signal)[Symbol.asyncIterator]();
      iterators.push(iterator);
      ask(name, iterator);
    }
    while (!signal.aborted) {
      const turn = settled.shift();
      if (turn === undefined) {
        await new Promise<void>((resolve) => (wake = resolve));
        continue;
      }
      const { done, value } = await turn.result;
      if (done) return;
      yield [turn.name, value];
      ask(turn.name, turn.iterator);
    }
  } finally {
    end();
  }
}

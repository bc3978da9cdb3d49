/** Yields values until the signal aborts. */
export type Source<Value> = (signal: AbortSignal) => AsyncIterable<Value>;

interface Turn<Name, Value> {
  readonly name: Name;
  readonly iterator: AsyncIterator<Value>;
  readonly result: Promise<IteratorResult<Value>>;
}

/**
 * Merges sources, tagging each value with its source's name. A source is pulled only after its last
 * value was consumed, and a slow one blocks no other. If one ends or fails, all end.
 * Avoids `Promise.race`, because a long-idle source would retain every race that it lost.
 * @throws the first source error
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

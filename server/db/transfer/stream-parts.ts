import type { Piece } from './backup-format';

/** Appends the server's keys to a stream and counts its rows. */
export function withKeys(pieces: AsyncIterable<Piece>, keys: Iterable<Piece>) {
  let count = 0;
  async function* joined(): AsyncGenerator<Piece> {
    for await (const piece of pieces) {
      if (piece.kind === 'rows') count += piece.lines.length;
      yield piece;
    }
    yield* keys;
  }
  return { pieces: joined(), rows: () => count };
}

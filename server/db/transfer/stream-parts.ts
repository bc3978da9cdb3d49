import type { Piece } from './backup-format';

/** Appends the server's files to a stream and counts its rows. */
export function withFiles(pieces: AsyncIterable<Piece>, files: Iterable<Piece>) {
  let count = 0;
  async function* joined(): AsyncGenerator<Piece> {
    for await (const piece of pieces) {
      if (piece.kind === 'rows') count += piece.lines.length;
      yield piece;
    }
    yield* files;
  }
  return { pieces: joined(), rows: () => count };
}

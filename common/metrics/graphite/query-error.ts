/** A query error with its position. */
export class QueryError extends Error {
  /** Character offset; undefined if the error concerns the whole target. */
  readonly at: number | undefined;

  constructor(message: string, at?: number) {
    super(message);
    this.name = 'QueryFault';
    this.at = at;
  }
}

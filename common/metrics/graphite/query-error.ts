/** What is wrong with a target, and where in its text. */
export class QueryError extends Error {
  /** Characters before the place; undefined when it is about the target as a whole. */
  readonly at: number | undefined;

  constructor(message: string, at?: number) {
    super(message);
    this.name = 'QueryFault';
    this.at = at;
  }
}

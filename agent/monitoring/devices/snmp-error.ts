/** A failed poll. Its message contains no credentials. */
export class SnmpError extends Error {
  /** The device did not respond at all. */
  readonly isSilent: boolean;

  constructor(message: string, isSilent = false) {
    super(message);
    this.name = 'SnmpError';
    this.isSilent = isSilent;
  }
}

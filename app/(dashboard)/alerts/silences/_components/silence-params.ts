import { parseAsBoolean } from 'nuqs/server';

/** URL parameters. */
export const silenceParams = {
  /** Also those of the last year that are over. */
  all: parseAsBoolean.withDefault(false),
  /** The form for a new one is open. */
  new: parseAsBoolean.withDefault(false),
};

import { parseAsBoolean } from 'nuqs/server';

/** URL parameters. */
export const silenceParams = {
  /** Includes silences that expired in the last year. */
  all: parseAsBoolean.withDefault(false),
  /** Opens the new silence form. */
  new: parseAsBoolean.withDefault(false),
  /** Opens it for planned maintenance. */
  maintenance: parseAsBoolean.withDefault(false),
};

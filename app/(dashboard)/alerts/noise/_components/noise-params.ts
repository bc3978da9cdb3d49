import { parseAsStringLiteral } from 'nuqs/server';

/** URL parameters. */
export const noiseParams = {
  days: parseAsStringLiteral(['1', '7', '30', '90'] as const).withDefault('7'),
};

import { parseAsBoolean, parseAsInteger, parseAsString, parseAsStringLiteral } from 'nuqs/server';

/** URL parameters. */
export const weekParams = {
  severity: parseAsStringLiteral(['critical', 'warning', 'unknown'] as const).withDefault(
    'critical',
  ),
  week: parseAsInteger.withDefault(0),
  node: parseAsString.withDefault(''),
  group: parseAsString.withDefault(''),
  check: parseAsString.withDefault(''),
  item: parseAsString.withDefault(''),
  down: parseAsBoolean.withDefault(false),
  /** Empty for the browser's time zone. */
  zone: parseAsString.withDefault(''),
};

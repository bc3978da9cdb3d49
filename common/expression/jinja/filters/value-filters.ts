import { formatExact, formatSeconds } from '@/common/base/format';
import { defineFunction } from '../../define-function';
import { OperationError } from '../../errors';
import { isTrue, Missing } from '../../values';

const seconds = { name: 'seconds', kind: 'number', help: 'A number.' } as const;

export const VALUE_FILTERS = [
  defineFunction({
    name: 'default',
    group: 'basic',
    summary: 'Substitutes a default for a missing value.',
    parameters: [
      { name: 'value', kind: 'any', help: 'Any value.' },
      { name: 'default_value', kind: 'any', default: '', help: 'The default value.' },
      {
        name: 'boolean',
        kind: 'boolean',
        default: false,
        help: 'Also replace empty values, 0 and None.',
      },
    ],
    returns: 'a value',
    examples: [
      ["nobody | default('-')", "'-'"],
      ["'' | default('-', True)", "'-'"],
    ],
    takesMissing: true,
    run({ value, default_value: otherwise, boolean }) {
      const isThere = !(value instanceof Missing) && (!boolean || isTrue(value));
      return isThere ? value : otherwise;
    },
  }),
  defineFunction({
    name: 'duration',
    group: 'time',
    summary: 'Formats seconds as a human-readable duration.',
    parameters: [seconds],
    returns: 'a string',
    examples: [['185 | duration', "'3 min 5 s'"]],
    run: (given) => formatSeconds(given.seconds),
  }),
  defineFunction({
    name: 'time',
    group: 'time',
    summary: 'Formats a Unix timestamp with its date and time zone.',
    parameters: [
      seconds,
      { name: 'zone', kind: 'text', default: 'UTC', help: 'For example Europe/Paris.' },
    ],
    returns: 'a string',
    examples: [['1767225600 | time', "'2026-01-01 00:00:00 UTC'"]],
    run({ seconds: given, zone }) {
      if (Math.abs(given) > 8.64e12) throw new OperationError('invalid Unix timestamp.');
      try {
        return formatExact(given * 1_000, zone);
      } catch {
        throw new OperationError(
          `unknown time zone ${zone.slice(0, 40)}; expected one such as Europe/Paris.`,
        );
      }
    },
  }),
];

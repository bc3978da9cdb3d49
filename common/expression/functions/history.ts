import { DIRECTIONS, type Tolerance } from '@/common/base/baseline/baseline-state';
import type { Verdict } from '@/common/base/baseline/observe';
import { MINUTE_MS } from '@/common/base/duration';
import { formatNumber, formatSeconds } from '@/common/base/format';
import { defineFunction } from '../define-function';
import { OperationError } from '../errors';
import { fromJson } from '../json';
import { Missing } from '../values';

export const HISTORY_FUNCTION = 'compare_with_history';

const NAME_LENGTH_MAX = 60;
const MINUTES_MAX = 1_440;

export const HISTORY_FUNCTIONS = [
  defineFunction({
    name: HISTORY_FUNCTION,
    group: 'time',
    summary: 'Compares a value with its own past, which the agent learns for each check and item.',
    parameters: [
      {
        name: 'name',
        kind: 'text',
        help: 'Names the value in the text and in the stored history.',
      },
      { name: 'value', kind: 'number', help: 'The present value, which must not be negative.' },
      {
        name: 'direction',
        kind: 'text',
        default: 'above',
        help: 'What is unusual: `above`, `below`, or `growth` for a value that keeps rising.',
      },
      {
        name: 'factor',
        kind: 'number',
        default: 3,
        help: 'How many times higher or lower than the usual range the value must be.',
      },
      {
        name: 'margin',
        kind: 'number',
        default: 0,
        help: 'How far from the usual range it must also be.',
      },
      {
        name: 'minutes',
        kind: 'number',
        default: 5,
        help: 'How long it must stay there or, with `growth`, have been rising.',
      },
      { name: 'unit', kind: 'text', default: '', help: 'Follows each number in the text.' },
      {
        name: 'initial',
        kind: 'number',
        default: null,
        help: 'The value that a new item had before it was listed, so that it needs no learning.',
      },
      { name: 'ready', kind: 'boolean', default: true, help: 'While false, it only learns.' },
    ],
    returns:
      'a mapping with `unusual`, `learning`, `low`, `high` and `text`; missing outside a running check',
    examples: [[`is_missing(${HISTORY_FUNCTION}('orders', 12, 'below', factor=5))`, 'True']],
    needs: 'history',
    run({ name, value, unit, initial, ready, ...settings }, { history }) {
      const tolerance = toleranceOf(settings);
      if (name === '' || name.length > NAME_LENGTH_MAX)
        throw new OperationError(`name must have 1 to ${NAME_LENGTH_MAX} characters.`);
      if (![value, initial ?? 0].every((each) => Number.isFinite(each) && each >= 0))
        throw new OperationError('value and initial must be finite and not negative.');
      const verdict =
        history?.compare({ name, value, tolerance, initial, isReady: ready }) ??
        new Missing(`${HISTORY_FUNCTION} has a history only in a check that runs on an agent`);
      if (verdict instanceof Missing) return verdict;
      const { low = null, high = null } = verdict.is === 'learning' ? {} : verdict;
      return fromJson({
        unusual: verdict.is === 'unusual',
        learning: verdict.is === 'learning',
        low,
        high,
        text: `${name}: ${withUnit(value, unit)} (${rangeText(verdict, unit)})`,
      });
    },
  }),
];

type Settings = Readonly<Record<'factor' | 'margin' | 'minutes', number> & { direction: string }>;

function toleranceOf({ direction: wanted, factor, margin, minutes }: Settings): Tolerance {
  const direction = DIRECTIONS.find((each) => each === wanted);
  if (direction === undefined)
    throw new OperationError(`direction must be one of ${DIRECTIONS.join(', ')}.`);
  if (!(factor >= 1 && margin >= 0))
    throw new OperationError('factor must be at least 1, and margin must not be negative.');
  if (!(minutes >= 0 && minutes <= MINUTES_MAX))
    throw new OperationError(`minutes must be from 0 to ${MINUTES_MAX}.`);
  return { direction, factor, margin, forMs: minutes * MINUTE_MS };
}

function rangeText(verdict: Verdict, unit: string): string {
  if (verdict.is === 'learning') {
    const minutes = Math.ceil(verdict.remainingMs / MINUTE_MS);
    return `learning the usual range${minutes > 0 ? ` for ${minutes} more min` : ''}`;
  }
  const [low, high] = [withUnit(verdict.low, unit), withUnit(verdict.high, unit)];
  if (low === high) return `usually ${high}`;
  return `usually ${unit === 'seconds' ? low : withUnit(verdict.low, '')} to ${high}`;
}

function withUnit(value: number, unit: string): string {
  if (unit === 'seconds') return formatSeconds(value);
  const decimals = value >= 10 ? 0 : 1 + Number(value < 1);
  return `${formatNumber(value, decimals)} ${unit}`.trimEnd();
}

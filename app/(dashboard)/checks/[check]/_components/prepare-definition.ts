import { formatDuration } from '@/common/base/duration';
import { delayText } from '@/common/monitoring/check-delay';
import type { CheckDescriptor } from '@/common/monitoring/check-status';

export interface DefinitionLine {
  readonly key: string;
  readonly value: string;
}

/** A check's definition as lines, using the keys of its file. */
export function definitionLines(descriptor: CheckDescriptor): DefinitionLine[] {
  const { expressions, command, group, intervalMs, retryMs, attempts, forMs } = descriptor;
  const { expectEveryMs, delay } = descriptor;
  const lines: (readonly [key: string, value: string | false])[] = [
    ['summary', descriptor.summary],
    ['if_group', group],
    ...expressions.map(({ key, text }) => [key, text] as const),
    ['run', command.join(' ')],
    ['passive', descriptor.way === 'passive' && 'true'],
    ['interval', intervalMs > 0 && formatDuration(intervalMs)],
    ['delay', delay !== null && delayText(delay)],
    ['retry_interval', retryMs !== null && formatDuration(retryMs)],
    ['expect_every', expectEveryMs !== null && formatDuration(expectEveryMs)],
    ['attempts', String(attempts)],
    ['for', forMs > 0 && formatDuration(forMs)],
  ];
  return lines.flatMap(([key, value]) => (value === false || value === '' ? [] : [{ key, value }]));
}

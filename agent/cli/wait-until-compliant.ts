import { formatDuration } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import type { ComplianceReport } from '@/common/compliance/compliance';
import type { ExitCode } from './define-command';
import { printRules } from './format/rule-text';
import type { Output } from './output';
import { waitUntil } from './wait-until';

interface Progress {
  readonly noun: string;
  readonly name: string;
  readonly timeoutMs: number;
  readonly out: Output;
  readonly ask: () => Promise<readonly ComplianceReport[]>;
}

/**
 * Waits until a rule file or generator is compliant.
 * @returns the exit code: 1 on timeout
 */
export async function waitUntilCompliant({
  noun,
  name,
  timeoutMs,
  out,
  ask,
}: Progress): Promise<ExitCode> {
  const isCompliant = ({ state }: ComplianceReport) => state === 'compliant' || state === 'fixed';
  const report = await waitUntil({
    timeoutMs,
    out,
    async ask() {
      const found = (await ask()).find(
        ({ id, summary }) => id === name || id.endsWith(`.${name}`) || summary === name,
      );
      if (found !== undefined) return found;
      throw new AppError('NOT_FOUND', `Unknown ${noun} ${name}.`);
    },
    isDone: isCompliant,
    describe: ({ id, state }) => `${id} is ${state}`,
  });
  printRules([report], out, false);
  if (isCompliant(report)) return 0;
  out.error(`${report.id} is not compliant after ${formatDuration(timeoutMs)}`);
  return 1;
}

import type { ReactElement } from 'react';
import { CodeLine } from '@/app/_components/ui/code-line';
import { StatusIcon } from '@/app/_components/ui/status';
import { type StoppedUnit, startCommand, stoppedUnitText } from '@/common/alerting/stopped-units';

/** A unit that is not running, with the command that starts it. */
export function UnitCause({ unit }: { readonly unit: StoppedUnit }): ReactElement {
  const command = startCommand(unit);
  return (
    <div className="flex gap-2.5 px-4 pt-3 [overflow-wrap:anywhere]">
      <StatusIcon kind="critical" className="mt-0.5" />
      <div className="min-w-0">
        <p>
          {stoppedUnitText(unit)} {command !== undefined && 'To start it, run this there:'}
        </p>
        {command !== undefined && (
          <CodeLine className="mt-2" text={command} copyLabel="Copy command" />
        )}
      </div>
    </div>
  );
}

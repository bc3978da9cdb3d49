import type { ReactElement } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Dialog, DialogFooter } from '@/app/_components/ui/dialog';
import { StatusIcon } from '@/app/_components/ui/status';
import type { Retirement } from '@/common/fleet/retirement';
import { HeldSecrets } from './retirement-effects';

const ICONS = { confirmed: 'ok', unconfirmed: 'unknown', skipped: 'pending' } as const;

interface RetirementResultProps {
  readonly retirement: Retirement;
  readonly onClose: () => void;
}

/** What was confirmed, and what is left to do. */
export function RetirementResult({ retirement, onClose }: RetirementResultProps): ReactElement {
  return (
    <Dialog title={`${retirement.name} is retired`} onClose={onClose}>
      <div className="flex flex-col gap-3 p-4 [overflow-wrap:anywhere]">
        <RetirementSteps steps={retirement.steps} />
        <HeldSecrets secrets={retirement.secrets} />
        <p className="text-ink-2">
          Its services and its agent are not stopped. To remove the agent, run{' '}
          <code className="font-mono">sudo opsbro agent uninstall</code> on the host.
        </p>
        <DialogFooter>
          <Button variant="primary" onClick={onClose}>
            Done
          </Button>
        </DialogFooter>
      </div>
    </Dialog>
  );
}

export function RetirementSteps({ steps }: Pick<Retirement, 'steps'>): ReactElement {
  return (
    <ul aria-label="Steps" className="flex flex-col gap-2">
      {steps.map(({ step, status, text, pending }) => (
        <li key={step} className="flex items-start gap-2">
          <StatusIcon kind={ICONS[status]} className="mt-0.5" />
          <div className="min-w-0">
            {text}
            {pending.map(({ name, reason }) => (
              <p key={name} className="text-ink-2">
                {name}: {reason}
              </p>
            ))}
          </div>
        </li>
      ))}
    </ul>
  );
}

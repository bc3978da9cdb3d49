'use client';
import { CopyAs } from './copy-as';

interface SubmitResultProps {
  readonly nodeId: string;
  readonly check: string;
}

/** Shows how to submit a passive check's result. */
export function SubmitResult({ nodeId, check }: SubmitResultProps) {
  return (
    <section aria-label="Submit a result" className="flex min-w-0 flex-col gap-1.5">
      <p className="text-small text-ink-3">
        This is a passive check. Submit an OK or problem result on the node, or through this server
        while the node is connected.
      </p>
      <CopyAs path="checks.heartbeat" input={{ nodeId, check }} />
      <CopyAs
        path="checks.submit"
        input={{ nodeId, check, state: 'critical', output: 'check output' }}
      />
    </section>
  );
}

'use client';
import { CopyAs } from './copy-as';

interface TellCheckProps {
  readonly nodeId: string;
  readonly check: string;
}

/** How a script tells a passive check of a node what it found out. */
export function SubmitResult({ nodeId, check }: TellCheckProps) {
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

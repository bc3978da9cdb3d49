'use client';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { CodeLine } from '@/app/_components/ui/code-line';
import { Dialog, DialogFooter } from '@/app/_components/ui/dialog';
import { Segmented } from '@/app/_components/ui/segmented';
import { StatusIcon } from '@/app/_components/ui/status';
import { clientExample, curlExample, loginExample } from './prepare-example';

interface CreatedTokenProps {
  readonly token: string;
  readonly scopes: readonly string[];
  /** See `CallTarget`. */
  readonly pin: string | null;
  readonly onClose: () => void;
}

const EXAMPLES = { curl: curlExample, client: clientExample, login: loginExample };

/** Shows a new token once, with a usage example. */
export function CreatedToken({ token, scopes, pin, onClose }: CreatedTokenProps) {
  const [kind, setKind] = useState<keyof typeof EXAMPLES>('curl');
  const example = EXAMPLES[kind];
  return (
    <Dialog title="Your new token" onClose={onClose} className="sm:max-w-xl">
      <div className="flex flex-col gap-4 p-4">
        <p className="flex items-start gap-2 rounded-md bg-warning-tint px-3 py-2 text-warning">
          <StatusIcon kind="warning" className="mt-0.5" />
          Copy this token now. It will not be shown again because the server stores only its hash.
        </p>
        <CodeLine wrapped text={token} copyLabel="Copy token" />
        <div className="flex flex-col gap-2">
          <div className="flex items-center justify-between gap-2">
            <h3 className="font-medium">Try it</h3>
            <Segmented
              label="Example format"
              value={kind}
              onChange={setKind}
              options={[
                { value: 'curl', label: 'curl' },
                { value: 'client', label: 'TypeScript' },
                { value: 'login', label: 'Command line' },
              ]}
            />
          </div>
          <CodeLine
            wrapped
            text={example({ origin: location.origin, pin }, scopes)}
            copyLabel="Copy example"
          />
          <p className="text-small text-ink-3">
            {kind === 'login'
              ? 'The command asks for the token'
              : 'The example reads the token from OPSBRO_TOKEN'}{' '}
            to keep it out of process lists and shell history.
          </p>
        </div>
        <DialogFooter>
          <Button variant="primary" onClick={onClose}>
            I have saved the token
          </Button>
        </DialogFooter>
      </div>
    </Dialog>
  );
}

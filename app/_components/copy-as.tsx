'use client';
import type { ApiCall } from '@/app/_lib/call-text';
import { ApiCallView } from './api-call-view';
import { Disclosure } from './ui/disclosure';

interface CopyAsProps {
  /** The procedure that the form calls: `nodes.edit`. */
  readonly path: string;
  readonly type?: ApiCall['type'];
  /** A sensitive action that requires a dashboard user or the server's CLI; tokens are rejected. */
  readonly isProven?: boolean;
  /** Equivalent command on the node. */
  readonly onNode?: string | undefined;
  /** The current input; undefined while the form is invalid. */
  readonly input: object | undefined;
}

/** Copies a form's action for use in a script or terminal. */
export function CopyAs({ path, type = 'mutation', isProven = false, onNode, input }: CopyAsProps) {
  return (
    <Disclosure summary="Copy as" note={isProven ? 'a command' : 'a command, curl or TypeScript'}>
      {input === undefined ? (
        <p className="mt-2 pl-6 text-ink-3">Complete the form first.</p>
      ) : (
        <div className="mt-2">
          <ApiCallView call={{ path, type, input }} isProven={isProven} onNode={onNode} />
        </div>
      )}
    </Disclosure>
  );
}

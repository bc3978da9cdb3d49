import { CodeLine } from '@/app/_components/ui/code-line';

const COMMAND = 'opsbro start';

/** Explains how to get a setup code when the URL has none. */
export function NoCode() {
  return (
    <>
      <h1 className="text-title font-medium tracking-tight">This server has no account yet</h1>
      <p className="mt-1 text-ink-2">
        Open the one-time setup link printed in the server console to create the first account.
        There is no default password.
      </p>
      <h2 className="mt-6 font-medium">Link lost or expired?</h2>
      <p className="mt-1 text-ink-2">Restart the server to print a new one.</p>
      <CodeLine text={COMMAND} copyLabel="Copy command" className="mt-2" />
    </>
  );
}

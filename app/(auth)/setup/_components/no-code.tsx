import { CodeLine } from '@/app/_components/ui/code-line';
import { useHostCommand } from '@/app/_lib/installation';

/** Explains how to get a setup code when the URL has none. */
export function NoCode() {
  const command = useHostCommand('opsbro server setup-link');
  return (
    <>
      <h1 className="text-title font-medium tracking-tight">This server has no account yet</h1>
      <p className="mt-1 text-ink-2">
        Open the one-time setup link printed in the server console to create the first account.
        There is no default password.
      </p>
      <h2 className="mt-6 font-medium">Link lost or expired?</h2>
      <p className="mt-1 text-ink-2">
        Print a new one on the server host. If you started the server with --data, add that option.
      </p>
      <CodeLine wrapped text={command} copyLabel="Copy command" className="mt-2" />
    </>
  );
}

'use client';
import { useQuery } from '@tanstack/react-query';
import { CodeLine } from '@/app/_components/ui/code-line';
import { useTRPC } from '@/app/_lib/trpc';

/** Warns that other hosts cannot reach this server, so the install command would fail. */
export function LoopbackNotice() {
  const trpc = useTRPC();
  const { data } = useQuery(trpc.enrolment.keys.queryOptions());
  // Behind a proxy, a server bound to loopback may still be reachable under another name.
  if (data?.tls.mode !== 'off' || !isLoopback(location.hostname)) return null;
  return (
    <div className="flex flex-col gap-2 rounded-md bg-warning-tint px-3 py-2">
      <p>
        <strong className="font-medium">Other hosts cannot reach this server yet.</strong> It
        listens only on localhost. Restart it with this option, then open the address that it
        prints:
      </p>
      <CodeLine wrapped text="--host 0.0.0.0" copyLabel="Copy option" />
      <p className="text-small">
        For example, <code className="font-mono">npm start -- --host 0.0.0.0</code>. For a service,
        set <code className="font-mono">OPSBRO_HOST=0.0.0.0</code>. Your data stays, and TLS is
        enabled automatically.
      </p>
    </div>
  );
}

function isLoopback(hostname: string): boolean {
  return hostname === 'localhost' || hostname === '[::1]' || /^127\./.test(hostname);
}

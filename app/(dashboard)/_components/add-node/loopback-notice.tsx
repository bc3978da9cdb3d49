'use client';
import { useQuery } from '@tanstack/react-query';
import { StatusIcon } from '@/app/_components/ui/status';
import { useTRPC } from '@/app/_lib/trpc';

const COMMAND = 'opsbro start --host 0.0.0.0';

/** Warns that other hosts cannot reach this server, so the install command would fail. */
export function LoopbackNotice() {
  const trpc = useTRPC();
  const { data } = useQuery(trpc.enrolment.keys.queryOptions());
  // Behind a proxy, a server bound to loopback may still be reachable under another name.
  if (data?.tls.mode !== 'off' || !isLoopback(location.hostname)) return null;
  return (
    <p className="flex items-start gap-2 rounded-md bg-warning-tint px-3 py-2 text-warning">
      <StatusIcon kind="warning" className="mt-0.5" />
      <span>
        This server listens on localhost, so the command works only on the server host. To add other
        hosts, start it with <code className="font-mono">{COMMAND}</code> and open this page using
        the server’s host name or IP address.
      </span>
    </p>
  );
}

function isLoopback(hostname: string): boolean {
  return hostname === 'localhost' || hostname === '[::1]' || /^127\./.test(hostname);
}

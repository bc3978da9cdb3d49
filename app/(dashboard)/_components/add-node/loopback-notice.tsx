'use client';
import { useQuery } from '@tanstack/react-query';
import { CodeLine } from '@/app/_components/ui/code-line';
import { useInstallation } from '@/app/_lib/installation';
import { useTRPC } from '@/app/_lib/trpc';
import { REMOTE_ACCESS_ADVICE } from '@/common/admin/installation';

/** Warns that other hosts cannot reach this server, so the install command would fail. */
export function LoopbackNotice() {
  const trpc = useTRPC();
  const { kind, hasLoopbackUrl } = useInstallation();
  const { data } = useQuery(trpc.enrolment.keys.queryOptions());
  if (data === undefined) return null;
  // Under Compose, the server listens on every address and Docker publishes the port on loopback.
  const isLocal = data.tls.mode === 'off' || (kind === 'compose' && hasLoopbackUrl);
  // Behind a proxy, a server bound to loopback may still be reachable under another name.
  if (!isLocal || !isLoopback(location.hostname)) return null;
  const { text, code } = REMOTE_ACCESS_ADVICE[kind];
  return (
    <div className="flex flex-col gap-2 rounded-md bg-warning-tint px-3 py-2">
      <p>
        <strong className="font-medium">Other hosts cannot reach this server yet.</strong> {text}
      </p>
      <CodeLine wrapped text={code} copyLabel="Copy to clipboard" />
      <p className="text-small">
        Your data stays. Afterwards, open the dashboard over HTTPS at the host's IP address.
      </p>
    </div>
  );
}

function isLoopback(hostname: string): boolean {
  return hostname === 'localhost' || hostname === '[::1]' || /^127\./.test(hostname);
}

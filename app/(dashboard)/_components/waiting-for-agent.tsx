'use client';
import { useEffect, useState } from 'react';
import { useInstallation } from '@/app/_lib/installation';
import { useRunningNow } from '@/app/_lib/now';
import type { Installation } from '@/common/admin/installation';
import { formatSeconds } from '@/common/base/format';

const LAUNCHED = 'The local agent connects within a few seconds, unless --agent turns it off.';

const LOCAL_AGENT: Readonly<Record<Installation, string>> = {
  checkout: LAUNCHED,
  package: LAUNCHED,
  systemd: 'The server service has no agent of its own. Add its host like any other node.',
  container:
    'The agent in the container connects within a few seconds, unless OPSBRO_AGENT turns it off.',
  compose:
    'The Docker host appears within a minute. If it does not, run "docker compose logs agent".',
};

/** Empty state before the first node, with the time waited and how to connect an agent. */
export function WaitingForAgent() {
  const { kind } = useInstallation();
  const [sinceMs, setSinceMs] = useState<number>();
  useEffect(() => setSinceMs(Date.now()), []);
  const waited = useRunningNow((nowMs) => formatSeconds((nowMs - (sinceMs ?? nowMs)) / 1_000));
  return (
    <section
      aria-label="Waiting for an agent"
      className="flex flex-col gap-4 rounded-lg border border-line bg-surface p-6 sm:p-8"
    >
      <div className="flex items-center gap-3">
        <span aria-hidden className="relative grid size-3 place-items-center">
          <span className="absolute size-3 animate-breathe rounded-full bg-accent-tint" />
          <span className="size-1.5 rounded-full bg-accent" />
        </span>
        <h2 className="font-medium">
          Waiting for an agent… <span className="text-ink-3">({waited})</span>
        </h2>
      </div>
      <p className="max-w-prose text-ink-2">
        Select “Add a node” to get the install command for a host. This page updates when the first
        agent reports.
      </p>
      <p className="max-w-prose text-ink-2">{LOCAL_AGENT[kind]}</p>
    </section>
  );
}

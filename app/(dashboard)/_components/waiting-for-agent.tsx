'use client';
import { useEffect, useState } from 'react';
import { useRunningNow } from '@/app/_lib/now';
import { formatSeconds } from '@/common/base/format';

/** Empty state before the first node, with the time waited and how to connect an agent. */
export function WaitingForAgent() {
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
      <p className="max-w-prose text-ink-2">
        The server service has no agent of its own. With <code>opsbro start</code>, the local agent
        connects within a few seconds.
      </p>
    </section>
  );
}

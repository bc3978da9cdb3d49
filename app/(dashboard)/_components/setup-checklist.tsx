'use client';

import { X } from 'lucide-react';
import Link from 'next/link';
import { useState } from 'react';
import { useSummary } from '@/app/_components/problem-summary';
import { IconButton } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { StatusIcon } from '@/app/_components/ui/status';
import { sumOfCounts } from '@/common/base/check-counts';
import type { Overview } from '@/common/fleet/node';
import { CHECKLIST_COOKIE } from './checklist-cookie';
import { type ChannelProgress, setupSteps } from './setup-steps';

export interface SetUpProgress {
  readonly channel: ChannelProgress;
  readonly isDismissed: boolean;
}

/** The first-run checklist, until it is complete or dismissed. */
export function SetupChecklist({
  nodes,
  agents,
  channel,
  isDismissed,
}: SetUpProgress & Pick<Overview, 'nodes' | 'agents'>) {
  const monitors = sumOfCounts(useSummary().monitors);
  const [dismissed, setDismissed] = useState(isDismissed);
  function dismiss(): void {
    // biome-ignore lint/suspicious/noDocumentCookie: the Cookie Store API needs HTTPS
    document.cookie = `${CHECKLIST_COOKIE}=1; path=/; max-age=31536000; samesite=lax`;
    setDismissed(true);
  }
  const steps = setupSteps({ channel, monitors, nodes, agents });
  const done = steps.filter(({ isDone }) => isDone).length;
  if (dismissed || done === steps.length) return null;
  return (
    <Card
      title="Get started"
      note={`${done} of ${steps.length} done`}
      actions={<IconButton label="Dismiss" icon={X} onClick={dismiss} />}
    >
      <ol className="grid gap-x-6 gap-y-3 md:max-xl:grid-cols-3">
        {steps.map(({ isDone, href, label, text }) => (
          <li key={href} className="flex gap-2.5">
            <StatusIcon
              kind={isDone ? 'ok' : 'pending'}
              label={isDone ? 'Done' : 'To do'}
              className="mt-0.5"
            />
            <div>
              <Link
                href={href}
                prefetch={false}
                className="touch-target font-medium text-accent hover:underline"
              >
                {label}
              </Link>
              <p className="text-ink-2">{text}</p>
            </div>
          </li>
        ))}
      </ol>
    </Card>
  );
}

'use client';
import dynamic from 'next/dynamic';
import { type ReactElement, useState } from 'react';
import { ForgetItemButton } from '@/app/_components/forget-item-button';
import { ConfigureCheck } from '@/app/_components/thresholds/edit-thresholds';
import { Button, ButtonLink } from '@/app/_components/ui/button';
import { logsPath } from '@/app/_lib/logs-path';
import { useMayEdit } from '@/app/_lib/role';
import { SilenceButton } from '@/app/(dashboard)/alerts/_components/silence-button';
import { patchPath } from '@/app/(dashboard)/updates/_components/patch-path';
import type { NodeRow } from '@/common/fleet/node';
import type { NodeProblemRow } from '@/common/monitoring/node-problem';

const AcknowledgeDialog = dynamic(
  () =>
    import('@/app/(dashboard)/alerts/_components/acknowledge-dialog').then(
      (module) => module.AcknowledgeDialog,
    ),
  { ssr: false },
);

/** A patch run installs updates, restarts services and reboots. */
const PATCH_LABELS: Readonly<Record<string, string>> = {
  update: 'Patch',
  restart: 'Patch and restart',
  reboot: 'Patch and reboot',
};

interface ProblemActionsProps {
  readonly node: NodeRow;
  readonly row: NodeProblemRow;
}

/** The next step for a problem, and the ways to stop its notifications. */
export function ProblemActions({ node, row }: ProblemActionsProps): ReactElement | null {
  const [isAcknowledging, setAcknowledging] = useState(false);
  const close = (): void => setAcknowledging(false);
  const { id, name } = node;
  const { alert, check, item, handling } = row;
  const subject = item ?? check ?? name;
  if (!useMayEdit()) return null;
  return (
    <>
      <NextStep node={node} row={row} />
      {handling === null && alert && (
        <Button onClick={() => setAcknowledging(true)}>Acknowledge</Button>
      )}
      {row.canForget && item !== undefined && <ForgetItemButton nodeId={id} item={item} />}
      {check !== null && (
        <ConfigureCheck check={check} nodeId={id} mount={item} iconFor={subject} />
      )}
      {handling === null && (check !== null || (row.kind === 'node' && alert)) && (
        <SilenceButton
          nodes={[node]}
          checks={check === null ? [] : [check]}
          {...(item !== undefined && { items: [item] })}
          iconFor={subject}
        />
      )}
      {isAcknowledging && alert && (
        <AcknowledgeDialog
          ids={[alert.id]}
          title={`${alert.id}: ${row.title}`}
          onDone={close}
          onClose={close}
        />
      )}
    </>
  );
}

function NextStep({ node, row }: ProblemActionsProps): ReactElement | null {
  const step = stepOf({ node, row });
  if (step === undefined) return null;
  return (
    <ButtonLink href={step.href} prefetch={false}>
      {step.label}
    </ButtonLink>
  );
}

function stepOf({ node, row }: ProblemActionsProps): { label: string; href: string } | undefined {
  const { kind, state, check, path } = row;
  if (kind === 'rule') return { label: 'Fix or waive', href: path };
  if (kind === 'collector')
    return { label: state === 'needs-setup' ? 'Set up' : 'Details', href: path };
  if (check === null || row.isOutdated || node.deviceState !== undefined) return undefined;
  const label = PATCH_LABELS[row.traits?.resolvedBy ?? ''];
  if (label !== undefined && state === 'warning')
    return { label, href: patchPath(node.id, node.name) };
  return { label: 'View logs', href: logsPath(node.id, check, row.item) };
}

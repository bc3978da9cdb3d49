'use client';

import { useQuery } from '@tanstack/react-query';
import { Power, SlidersHorizontal } from 'lucide-react';
import dynamic from 'next/dynamic';
import { type ReactElement, useState } from 'react';
import { Button, IconButton } from '@/app/_components/ui/button';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';

const ThresholdDialog = dynamic(
  () => import('./threshold-dialog').then((module) => module.ThresholdDialog),
  { ssr: false },
);

interface Target {
  readonly check: string;
  readonly nodeId?: string | undefined;
  readonly mount?: string | undefined;
  readonly startsOpen?: boolean;
  /** Users who may not edit can still read and backtest the thresholds. */
  readonly isForViewers?: boolean;
}

interface EditThresholdsProps extends Target {
  /** Shows an icon with this name instead of a labelled button. */
  readonly iconLabel?: string | undefined;
  /** False for a check that can only be enabled or disabled. */
  readonly hasThresholds?: boolean;
}

/** Opens the threshold editor, preset to the node or mount that the page shows. */
export function EditThresholds(props: EditThresholdsProps): ReactElement | null {
  const { iconLabel, hasThresholds = true, startsOpen = false, isForViewers, ...target } = props;
  const [isOpen, setOpen] = useState(startsOpen);
  const mayEdit = useMayEdit();
  if (!mayEdit && !(isForViewers && hasThresholds)) return null;
  const label = hasThresholds ? `${mayEdit ? 'Edit' : 'View'} thresholds` : 'Enable or disable';
  const button = { icon: hasThresholds ? SlidersHorizontal : Power, onClick: () => setOpen(true) };
  return (
    <>
      {iconLabel ? (
        <IconButton label={iconLabel} {...button} />
      ) : (
        <Button {...button}>{label}</Button>
      )}
      {isOpen && <ThresholdDialog {...target} onClose={() => setOpen(false)} />}
    </>
  );
}

/**
 * `EditThresholds` for a check that may have none.
 * @param iconFor shows an icon whose label ends with this name
 */
export function ConfigureCheck({
  iconFor,
  ...target
}: Target & { readonly iconFor?: string }): ReactElement | null {
  const { check, nodeId, isForViewers = false } = target;
  const enabled = useMayEdit() || isForViewers;
  const { data } = useQuery(
    useTRPC().checks.thresholds.queryOptions({ check, nodeId }, { enabled, retry: false }),
  );
  if (data === undefined) return null;
  const hasThresholds = data.fields.length > 0;
  const iconLabel =
    iconFor && `${hasThresholds ? 'Thresholds of' : 'Enable or disable'} ${iconFor}`;
  return <EditThresholds {...target} hasThresholds={hasThresholds} iconLabel={iconLabel} />;
}

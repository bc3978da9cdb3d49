'use client';

import { useQuery } from '@tanstack/react-query';
import { Settings, SlidersHorizontal } from 'lucide-react';
import dynamic from 'next/dynamic';
import { type ReactElement, useState } from 'react';
import { Button, IconButton } from '@/app/_components/ui/button';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import { hasThresholds } from './has-thresholds';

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
  /** False for a check without thresholds, which can still be enabled or disabled. */
  readonly isTunable?: boolean;
}

/** Opens the threshold editor, preset to the node or mount that the page shows. */
export function EditThresholds(props: EditThresholdsProps): ReactElement | null {
  const { iconLabel, isTunable = true, startsOpen = false, isForViewers, ...target } = props;
  const [isOpen, setOpen] = useState(startsOpen);
  const mayEdit = useMayEdit();
  if (!mayEdit && !(isForViewers && isTunable)) return null;
  const label = isTunable ? `${mayEdit ? 'Edit' : 'View'} thresholds` : 'Configure';
  const button = { icon: isTunable ? SlidersHorizontal : Settings, onClick: () => setOpen(true) };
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
  const isTunable = hasThresholds(data);
  const iconLabel = iconFor && `${isTunable ? 'Thresholds of' : 'Configure'} ${iconFor}`;
  return <EditThresholds {...target} isTunable={isTunable} iconLabel={iconLabel} />;
}

'use client';

import { SlidersHorizontal } from 'lucide-react';
import dynamic from 'next/dynamic';
import { useState } from 'react';
import { Button, IconButton } from '@/app/_components/ui/button';
import { useMayEdit } from '@/app/_lib/role';

const ThresholdDialog = dynamic(
  () => import('./threshold-dialog').then((module) => module.ThresholdDialog),
  { ssr: false },
);

interface EditThresholdsProps {
  readonly check: string;
  readonly nodeId?: string | undefined;
  readonly mount?: string;
  /** Shows an icon with this name instead of a labelled button. */
  readonly iconLabel?: string;
  readonly startsOpen?: boolean;
}

/** Opens the threshold editor, preset to the node or mount that the page shows. */
export function EditThresholds({ iconLabel, startsOpen = false, ...target }: EditThresholdsProps) {
  const [isOpen, setOpen] = useState(startsOpen);
  if (!useMayEdit()) return null;
  return (
    <>
      {iconLabel === undefined ? (
        <Button icon={SlidersHorizontal} onClick={() => setOpen(true)}>
          Edit thresholds
        </Button>
      ) : (
        <IconButton label={iconLabel} icon={SlidersHorizontal} onClick={() => setOpen(true)} />
      )}
      {isOpen && <ThresholdDialog {...target} onClose={() => setOpen(false)} />}
    </>
  );
}

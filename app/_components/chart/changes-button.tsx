'use client';
import { History } from 'lucide-react';
import dynamic from 'next/dynamic';
import { useState } from 'react';
import { formatPlural } from '@/common/base/format';
import { Button } from '../ui/button';
import type { TimeRange } from './time-range';
import { useChanges } from './use-changes';

const ChangesDialog = dynamic(
  () => import('./changes-dialog').then((module) => module.ChangesDialog),
  { ssr: false },
);

interface ChangesButtonProps {
  readonly nodeIds: readonly string[];
  readonly time: TimeRange;
}

/** Lists the chart change markers for keyboard and screen reader users. */
export function ChangesButton({ nodeIds, time }: ChangesButtonProps) {
  const changes = useChanges(nodeIds, time);
  const [isOpen, setOpen] = useState(false);
  if (changes.length === 0) return null;
  return (
    <>
      <Button variant="quiet" icon={History} onClick={() => setOpen(true)}>
        {formatPlural(changes.length, 'change')}
      </Button>
      {isOpen && <ChangesDialog changes={changes} onClose={() => setOpen(false)} />}
    </>
  );
}

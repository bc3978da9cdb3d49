'use client';
import { ArrowLeftRight } from 'lucide-react';
import { useRouter } from 'next/navigation';
import { useState } from 'react';
import { NodePicker } from '@/app/_components/node-picker';
import { Button, IconButton } from '@/app/_components/ui/button';
import { ExactTime } from '@/app/_components/ui/exact-time';
import type { NodeRow } from '@/common/fleet/node';
import { MomentDialog } from './moment-dialog';

export interface Side {
  readonly node: NodeRow | undefined;
  /** Undefined means the current time. */
  readonly atMs: number | undefined;
}

interface CompareFormProps {
  readonly left: Side;
  readonly right: Side;
}

/** Selects a node and time for each side, stored in the URL. */
export function CompareForm({ left, right }: CompareFormProps) {
  const router = useRouter();
  const go = (one: Side, other: Side) => router.push(addressOf(one, other));
  return (
    <div className="grid items-end gap-3 sm:grid-cols-[minmax(0,1fr)_auto_minmax(0,1fr)]">
      <SideFields label="Left" side={left} onChange={(side) => go(side, right)} />
      <IconButton label="Swap sides" icon={ArrowLeftRight} onClick={() => go(right, left)} />
      <SideFields label="Right" side={right} onChange={(side) => go(left, side)} />
    </div>
  );
}

interface SideFieldsProps {
  readonly label: string;
  readonly side: Side;
  readonly onChange: (side: Side) => void;
}

function SideFields({ label, side, onChange }: SideFieldsProps) {
  const [choosing, setChoosing] = useState(false);
  const { node, atMs } = side;
  return (
    <fieldset className="flex min-w-0 flex-col gap-2">
      <legend className="sr-only">{label}</legend>
      <NodePicker node={node} onPick={(picked) => onChange({ node: picked, atMs })} />
      <div className="flex flex-wrap gap-2">
        <Button onClick={() => setChoosing(true)}>
          {atMs === undefined ? 'Time: now' : <ExactTime atMs={atMs} />}
        </Button>
        {atMs !== undefined && (
          <Button variant="quiet" onClick={() => onChange({ node, atMs: undefined })}>
            Now
          </Button>
        )}
      </div>
      {choosing && (
        <MomentDialog
          onMoment={(chosenMs) => onChange({ node, atMs: chosenMs })}
          onClose={() => setChoosing(false)}
        />
      )}
    </fieldset>
  );
}

function addressOf(left: Side, right: Side): string {
  const params = Object.entries({
    left: left.node?.id,
    leftAt: left.atMs,
    right: right.node?.id,
    rightAt: right.atMs,
  }).flatMap(([name, value]) => (value === undefined ? [] : [`${name}=${value}`]));
  return `/history?view=compare&${params.join('&')}`;
}

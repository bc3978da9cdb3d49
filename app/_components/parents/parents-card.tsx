'use client';
import { useQuery } from '@tanstack/react-query';
import dynamic from 'next/dynamic';
import Link from 'next/link';
import { type ReactElement, useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { FormError } from '@/app/_components/ui/form-error';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import type { Relative } from '@/common/fleet/parent';
import { splitRef } from '@/common/fleet/parent-ref';

const ParentsDialog = dynamic(
  () => import('./parents-dialog').then((module) => module.ParentsDialog),
  { ssr: false },
);

const SHOWN_MAX = 50;

/** What a node or monitor is reached through, and what is behind it. */
export function ParentsCard({ subject }: { subject: Relative }): ReactElement {
  const { data, error } = useQuery(useTRPC().parents.get.queryOptions({ ref: subject.ref }));
  const [isEditing, setEditing] = useState(false);
  const mayEdit = useMayEdit();
  return (
    <Card
      title="Parents"
      actions={
        mayEdit && (
          <Button variant="quiet" disabled={data === undefined} onClick={() => setEditing(true)}>
            Set parents
          </Button>
        )
      }
    >
      <FormError>{error?.message}</FormError>
      <div className="flex min-h-5 flex-col gap-2 text-ink-2 [overflow-wrap:anywhere]">
        {data?.parents.length === 0 && <p>No parents.</p>}
        <RelativeList label="Reached through" relatives={data?.parents ?? []} />
        <RelativeList label="Parent of" relatives={data?.children ?? []} />
      </div>
      {isEditing && data !== undefined && (
        <ParentsDialog
          subject={subject.name}
          childRefs={[subject.ref]}
          current={data.parents.map(({ ref }) => ref)}
          onClose={() => setEditing(false)}
        />
      )}
    </Card>
  );
}

function RelativeList(props: {
  label: string;
  relatives: readonly Relative[];
}): ReactElement | null {
  const { label, relatives } = props;
  if (relatives.length === 0) return null;
  return (
    <div className="flex flex-wrap gap-x-3 gap-y-1">
      {label}:
      {relatives.slice(0, SHOWN_MAX).map((relative) => (
        <RelativeLink key={relative.ref} relative={relative} />
      ))}
      {relatives.length > SHOWN_MAX && <span>and {relatives.length - SHOWN_MAX} more</span>}
    </div>
  );
}

function RelativeLink({
  relative: { ref, name, isMissing },
}: {
  relative: Relative;
}): ReactElement {
  if (isMissing) return <span className="text-warning">{ref} (not found; counts as working)</span>;
  const { kind, id } = splitRef(ref);
  return (
    <Link
      href={kind === 'node' ? `/nodes/${id}` : `/monitors/${id}`}
      prefetch={false}
      className="text-accent underline"
    >
      {name}
    </Link>
  );
}

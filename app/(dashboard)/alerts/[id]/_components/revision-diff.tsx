'use client';
import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import { type ReactElement, useState } from 'react';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { FormError } from '@/app/_components/ui/form-error';
import { useTRPC } from '@/app/_lib/trpc';
import { FileDifference } from '@/app/(dashboard)/deployments/_components/file-difference';
import type { RelatedChange } from '@/common/alerting/incident';
import { formatPlural } from '@/common/base/format';

const FILES_SHOWN = 3;

interface RevisionDiffProps {
  readonly revision: NonNullable<RelatedChange['revision']>;
  readonly startsOpen: boolean;
}

/** What a deployment changed, fetched when it is opened. */
export function RevisionDiff({ revision, startsOpen }: RevisionDiffProps): ReactElement {
  const [wasOpened, setOpened] = useState(startsOpen);
  const { data = [], error } = useQuery(
    useTRPC().packs.differences.queryOptions(revision, {
      enabled: wasOpened,
      staleTime: Number.POSITIVE_INFINITY,
    }),
  );
  const more = data.length - FILES_SHOWN;
  return (
    <Disclosure summary="Diff" open={startsOpen} onToggle={() => setOpened(true)}>
      <div className="flex flex-col gap-2">
        <FormError>{error?.message}</FormError>
        {data.slice(0, FILES_SHOWN).map((file) => (
          <FileDifference key={file.path} file={file} />
        ))}
        <Link
          href={`/deployments?${new URLSearchParams({ scope: revision.scope })}`}
          prefetch={false}
          className="self-start text-accent hover:underline"
        >
          {more > 0 ? `${formatPlural(more, 'more file')}, and rollback` : 'Revisions and rollback'}
        </Link>
      </div>
    </Disclosure>
  );
}

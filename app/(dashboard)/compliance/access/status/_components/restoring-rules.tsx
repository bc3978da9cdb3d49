'use client';
import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { useTRPC } from '@/app/_lib/trpc';
import { NameList } from '../../_components/name-list';
import { OverriddenRules } from '../../_components/overridden-rules';

/** The rules that give the access back once a removal is no longer enforced. */
export function RestoringRules({ rules }: { readonly rules: string }): ReactElement {
  const { data, error } = useQuery(
    useTRPC().hostAccess.draftEndRemoval.queryOptions({ rules }, { retry: false, gcTime: 0 }),
  );
  if (error !== null)
    return (
      <p>
        A rule that declares the account or key restores it. The check for such rules failed:{' '}
        {error.message}
      </p>
    );
  if (data === undefined)
    return <p role="status">Asking the nodes whether another rule would restore the access…</p>;
  const unknown = [...new Set([...data.silent, ...data.outdated].map(({ name }) => name))];
  return (
    <>
      {data.overridden.length > 0 && (
        <OverriddenRules rules={data.overridden}>
          These rules still declare the account or key, and will restore the access. Change them
          first:
        </OverriddenRules>
      )}
      {unknown.length > 0 && (
        <p>
          These nodes did not report whether a rule would restore it: <NameList names={unknown} />
        </p>
      )}
      {data.overridden.length + unknown.length === 0 && (
        <p>No other rule restores the account or key.</p>
      )}
    </>
  );
}

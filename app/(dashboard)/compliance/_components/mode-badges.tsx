import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { Badge } from '@/app/_components/ui/badge';
import { useTRPC } from '@/app/_lib/trpc';
import type { ComplianceMode } from '@/common/compliance/compliance';
import type { RuleReference } from '@/common/packs/rule-form';

interface ModeBadgesProps extends RuleReference {
  readonly fileMode: ComplianceMode;
}

/** A rule's present mode, and the groups that differ from it. */
export function ModeBadges({ rules, rule, fileMode }: ModeBadgesProps): ReactElement {
  const { data = [] } = useQuery(useTRPC().packs.ruleModes.queryOptions());
  const own = data.filter((entry) => entry.rules === rules && entry.rule === rule);
  const general = own.find(({ group }) => group === undefined)?.mode ?? fileMode;
  const exceptions = own.filter(({ group, mode }) => group !== undefined && mode !== general);
  return (
    <span className="flex flex-wrap gap-1">
      <Badge>{general}</Badge>
      {exceptions.map(({ group, mode }) => (
        <Badge key={group}>{`${mode} on ${group}`}</Badge>
      ))}
    </span>
  );
}

import type { ReactElement, ReactNode } from 'react';
import type { OverriddenRule } from '@/server/packs/forms/overridden-rules';
import { NameList } from './name-list';

interface OverriddenRulesProps {
  readonly rules: readonly OverriddenRule[];
  /** The warning above the list. */
  readonly children: ReactNode;
}

/** The rules that declare a removed account or key, each with its nodes. */
export function OverriddenRules({ rules, children }: OverriddenRulesProps): ReactElement {
  return (
    <>
      <p className="text-warning">{children}</p>
      <ul className="list-disc pl-5">
        {rules.map(({ rules: file, rule, nodes }) => (
          <li key={`${file}: ${rule}`}>
            {file}: {rule}, on <NameList names={nodes.map(({ name }) => name)} />
          </li>
        ))}
      </ul>
    </>
  );
}

import type { ReportedParameter } from '@/common/base/pack-descriptor';
import { parameterSource } from '@/common/packs/parameters/parameter-source';

interface OverriddenValuesProps {
  readonly parameter: Pick<ReportedParameter, 'hides' | 'isSecret'>;
}

/** A parameter's overridden values and their sources, highest precedence first. */
export function OverriddenValues({ parameter: { hides, isSecret } }: OverriddenValuesProps) {
  return hides
    .filter(({ level }) => !isSecret || level !== 'core')
    .map(({ level, place, value }) => (
      <span
        key={place}
        className="block font-sans text-small whitespace-normal text-ink-3 [overflow-wrap:anywhere]"
      >
        overrides {isSecret ? 'the value' : <code className="font-mono">{value}</code>} (
        {parameterSource({ level, place })})
      </span>
    ));
}

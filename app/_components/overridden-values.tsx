import type { ReportedParameter } from '@/common/base/pack-descriptor';

interface OverriddenValuesProps {
  readonly parameter: Pick<ReportedParameter, 'hides' | 'isSecret'>;
}

/** A parameter's overridden values and their sources, highest precedence first. */
export function OverriddenValues({ parameter: { hides, isSecret } }: OverriddenValuesProps) {
  return hides.map(({ level, place, value }) => (
    <span
      key={place}
      className="block font-sans text-small whitespace-normal text-ink-3 [overflow-wrap:anywhere]"
    >
      overrides {!isSecret && <code className="font-mono">{value}</code>} from level {level}{' '}
      <code className="font-mono">{place}</code>
    </span>
  ));
}

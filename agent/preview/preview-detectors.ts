import { compileDetector } from '@/agent/monitoring/detection/compiled-detector';
import { evaluateDetector } from '@/agent/monitoring/detection/evaluate-detector';
import { restrictedFacts } from '@/agent/monitoring/expression/restricted-facts';
import type { Pack } from '@/agent/packs/pack-tree';
import { parameterScope } from '@/agent/packs/parameter-scope';
import type { PreviewedDetector } from '@/common/packs/pack-preview';
import { changedDefinitions, type Definition } from './changed-definitions';
import { type CheckPreviewDeps, NO_HOST_ACCESS } from './preview-checks';

type Result = Pick<PreviewedDetector, 'result' | 'groups' | 'reason'>;

const REASON_LENGTH = 1_000;

/** Evaluates each detector whose definition or parameters change. */
export async function previewDetectors(
  before: readonly Pack[],
  after: readonly Pack[],
  deps: CheckPreviewDeps,
): Promise<PreviewedDetector[]> {
  const previewed: PreviewedDetector[] = [];
  for (const { id, was, will } of changedDefinitions('detectors', before, after)) {
    const [now, then] = [await evaluated(was, deps), await evaluated(will, deps)];
    const lost = then.result === 'unknown' ? [] : now.groups;
    previewed.push({
      detector: id,
      ...then,
      formerGroups: lost.filter((group) => !then.groups.includes(group)),
    });
  }
  return previewed;
}

async function evaluated(
  definition: Definition | undefined,
  { evaluator }: CheckPreviewDeps,
): Promise<Result> {
  if (definition === undefined) return { result: 'absent', groups: [], reason: '' };
  const context = evaluator.surroundings({ parameters: parameterScope(definition.pack) });
  let isRefused = false;
  const refuse = (): void => {
    isRefused = true;
  };
  const { state, gives, reason } = await evaluateDetector(
    compileDetector(definition.file, evaluator.language),
    { ...context, host: context.host && restrictedFacts(context.host, refuse) },
  );
  if (isRefused) return { result: 'unknown', groups: [], reason: NO_HOST_ACCESS };
  return { result: state, groups: [...gives], reason: reason.slice(0, REASON_LENGTH) };
}

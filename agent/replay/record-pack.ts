import { compileRules } from '@/agent/compliance/definitions/compiled-rules';
import { compileCheck } from '@/agent/monitoring/checks/compiled-check';
import { compileDetector } from '@/agent/monitoring/detection/compiled-detector';
import type { CollectorValues } from '@/agent/monitoring/expression/collector-scope';
import type { Pack, PackFile } from '@/agent/packs/pack-tree';
import type { Json } from '@/common/base/json';
import { redactValue } from '@/common/base/redact';
import type { Language } from '@/common/expression/parser';
import type { GroupMembership } from '@/common/monitoring/detection';
import type { PackDataSnapshot } from '@/common/packs/pack-recording';
import { treeOfCollected } from './collected-tree-json';

export interface RecordPackDeps {
  readonly language: Language;
  readonly collectors: Pick<CollectorValues, 'data'>;
  readonly memberships: readonly GroupMembership[];
}

/** Records a pack's current inputs so that they can be replayed elsewhere. */
export function recordPack(pack: Pack, deps: RecordPackDeps): PackDataSnapshot {
  const { collectors, memberships } = deps;
  const others = memberships.filter(({ detector }) => !detector.startsWith(`${pack.name}.`));
  const set = pack.parameters.filter(
    ({ level, definition }) => level !== 'core' && definition.secret !== true,
  );
  const collected = readBy(pack, deps.language).flatMap((name): [string, Json][] => {
    const data = collectors.data(name);
    return data === undefined ? [] : [[name, treeOfCollected(data)]];
  });
  return {
    platform: process.platform === 'win32' ? 'windows' : process.platform,
    groups: [...new Set(others.map(({ group }) => group))].sort(),
    parameters: Object.fromEntries(
      set.map(({ name, value }) => [name, redactValue(value) as Json]),
    ),
    collected: Object.fromEntries(collected),
  };
}

/** The pack's own collectors and those that its definitions read. */
function readBy(pack: Pack, language: Language): readonly string[] {
  const isOn = ({ enabled }: PackFile) => enabled;
  const { detectors, checks, compliance } = pack.files;
  const readers = [
    ...detectors.filter(isOn).map((file) => compileDetector(file, language)),
    ...checks.filter(isOn).map((file) => compileCheck(file, language)),
    ...compliance.filter(isOn).map((file) => compileRules(file, language)),
  ];
  const own = pack.collectors.map(({ name }) => name);
  return [...new Set([...own, ...readers.flatMap(({ collectors }) => [...collectors])])].sort();
}

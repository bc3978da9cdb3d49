import type { Pack } from '@/agent/packs/pack-tree';
import type { EvaluationContext } from '@/common/expression/frame';
import { createPath, type Path } from '@/common/expression/path';
import type { Scope } from '@/common/expression/scope';
import { Dict, Missing, type Value } from '@/common/expression/values';
import {
  type CheckOverride,
  matchingOverrides,
  OVERRIDE_PARAMETERS,
  type OverriddenNode,
  overrideLabel,
  overrideLines,
  parseOverride,
} from '@/common/monitoring/check-override';

const MOUNT_COLLECTOR = 'diskusage';

/**
 * The overrides of a pack's checks. Values that the host's owner has set are not overridden.
 * Malformed entries are skipped; `overrideErrors` reports them.
 */
export function readOverrides({ parameters }: Pick<Pack, 'parameters'>): CheckOverride[] {
  const local = new Set(
    parameters.filter(({ level }) => level === 'local').map(({ name }) => name),
  );
  return Object.values(OVERRIDE_PARAMETERS).flatMap((list) =>
    overrideLines(parameters.find(({ name }) => name === list)?.value).flatMap((line) => {
      try {
        const override = parseOverride(line);
        const values = Object.entries(override.values).filter(
          ([name]) => !local.has(name) || local.has(list),
        );
        return [{ ...override, values: Object.fromEntries(values) }];
      } catch {
        return [];
      }
    }),
  );
}

/** One evaluation of a check: for a mount with its own overrides, or for everything else. */
export interface CheckVariant {
  /** Empty for everything else. */
  readonly mount: string;
  /** In ascending priority. */
  readonly overrides: readonly CheckOverride[];
  /** The mounts that it sees; null for all. */
  readonly mounts: readonly string[] | null;
}

/** The enabled variants of a check. Empty if it is disabled on this node. */
export function variantsOf(
  overrides: readonly CheckOverride[],
  node: OverriddenNode,
  scope: Scope,
): CheckVariant[] {
  const present = overrides.some(({ mount }) => mount !== '') ? mountsIn(scope) : [];
  const own = present
    .map((mount) => ({
      mount,
      overrides: matchingOverrides(overrides, node, mount),
      mounts: [mount],
    }))
    .filter((variant) => variant.overrides.some(({ mount }) => mount !== ''));
  const others = present.filter((mount) => own.every((variant) => variant.mount !== mount));
  const rest = {
    mount: '',
    overrides: matchingOverrides(overrides, node, ''),
    mounts: own.length === 0 ? null : others,
  };
  return [...(rest.mounts?.length === 0 ? [] : [rest]), ...own].filter(isEnabled);
}

export function isEnabled({ overrides }: CheckVariant): boolean {
  return overrides.findLast(({ enabled }) => enabled !== null)?.enabled !== false;
}

function mountsIn(scope: Scope): string[] {
  const usage = scope.lookup(createPath('collector', [MOUNT_COLLECTOR]));
  return usage instanceof Dict ? [...usage.entries.values()].map(([mount]) => String(mount)) : [];
}

/** Applies a variant's parameter values, and limits `diskusage.*` to its mounts. */
export function withVariant(
  context: EvaluationContext,
  { overrides, mounts }: CheckVariant,
): EvaluationContext {
  const { scope } = context;
  const winnerOf = ({ root, below }: Path) =>
    root === 'parameters'
      ? overrides.findLast(({ values }) => Object.hasOwn(values, below))
      : undefined;
  function lookup(path: Path): Value {
    const [collector, key, ...rest] = path.segments;
    if (
      mounts === null ||
      path.root !== 'collector' ||
      collector !== MOUNT_COLLECTOR ||
      key !== '*'
    ) {
      return winnerOf(path)?.values[path.below] ?? scope.lookup(path);
    }
    const values = mounts.map((mount) =>
      scope.lookup(createPath('collector', [collector, mount, ...rest])),
    );
    const found = values.filter((value) => !(value instanceof Missing));
    return found.length > 0 ? found : new Missing(`no ${rest.join('.')} for ${mounts.join(', ')}`);
  }
  function origin(path: Path) {
    const winner = winnerOf(path);
    if (winner === undefined) return scope.origin(path);
    const label = [winner.node && 'this node', overrideLabel({ ...winner, node: '' })]
      .filter(Boolean)
      .join(', ');
    const unit = scope.origin(path)?.unit;
    return {
      source: `override for ${label || 'all nodes'}`,
      ...(unit !== undefined && { unit }),
    };
  }
  return { ...context, scope: { lookup, origin } };
}

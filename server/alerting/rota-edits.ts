import type { AlertRoute, RouteStep } from '@/common/alerting/alert-route';
import { fromCurrentTurn, WEEK_MS } from '@/common/alerting/engine/rota-calendar';
import type { RotaOverride } from '@/common/alerting/rota';
import type { RouteEdit } from '@/common/alerting/route-view';
import { AppError } from '@/common/base/errors';
import { formatExact } from '@/common/base/format';
import { isKnownTimeZone } from '@/common/base/time-zone';

type EditedStep = RouteEdit['steps'][number];

/**
 * Completes edited steps with what they leave out: a rota's overrides, or all rotas if the client
 * does not know them.
 * @throws {AppError} CONFLICT if a rota would be lost without the client having mentioned any
 */
export function completedSteps(
  steps: readonly EditedStep[],
  before: AlertRoute | undefined,
  nowMs: number,
): RouteStep[] {
  const stored = before?.steps.filter(({ rota }) => rota !== undefined) ?? [];
  const isUnaware = steps.length > 0 && steps.every(({ rota }) => rota === undefined);
  const formerOf = pair(isUnaware ? steps : steps.filter(({ rota }) => rota), stored);
  const kept = [...formerOf].filter(([step, former]) => isSameOrder(step, former));
  if (isUnaware && kept.length < stored.length) {
    throw new AppError(
      'CONFLICT',
      `Route “${before?.name}” has a rota, which this request omits. Send the step's rota, or "rota": null to remove it.`,
    );
  }
  return steps.map((edited) => {
    const { rota: given, ...step } = edited;
    const former = formerOf.get(edited)?.rota;
    const rota = isUnaware ? former : given;
    if (!rota) return step;
    const overrides = recent(rota.overrides ?? former?.overrides ?? [], nowMs);
    return { ...step, rota: { ...rota, overrides } };
  });
}

/** Ended overrides stay for a week, so that their channels still count as off call. */
export function recent(overrides: readonly RotaOverride[], nowMs: number): RotaOverride[] {
  return overrides.filter(({ untilMs }) => untilMs > nowMs - WEEK_MS);
}

/** What an edit changes about rotas that its author may not expect. */
export function rotaWarnings(
  before: AlertRoute | undefined,
  after: AlertRoute,
  nameOf: (channelId: string) => string,
  nowMs: number,
): string[] {
  const rotasOf = (route: AlertRoute | undefined) =>
    route?.steps.filter(({ rota }) => rota && isKnownTimeZone(rota.timeZone)) ?? [];
  const shifts = [...pair(rotasOf(after), rotasOf(before))].flatMap((both) => {
    const [now, was] = both.map(
      ({ channelIds, rota }) => rota && fromCurrentTurn(channelIds, rota, nowMs),
    );
    const [nowId = '', wasId = ''] = [now?.channelIds[0], was?.channelIds[0]];
    if (nowId === wasId) return [];
    return `In the route “${after.name}”, the current week passes from “${nameOf(wasId)}” to “${nameOf(nowId)}”. To prevent that, list “${nameOf(wasId)}” first (in a file or request, with the start ${was?.start}).`;
  });
  const upcoming = (route: AlertRoute | undefined) =>
    rotasOf(route).flatMap(
      ({ rota }) => rota?.overrides.filter((one) => one.untilMs > nowMs) ?? [],
    );
  const lost = upcoming(before).filter(
    (one) => !upcoming(after).some((other) => isSameOverride(one, other)),
  );
  return [
    ...shifts,
    ...lost.map(
      ({ channelId, fromMs }) =>
        `In the route “${after.name}”, the override for “${nameOf(channelId)}” from ${formatExact(fromMs, 'UTC')} is removed.`,
    ),
  ];
}

export function isSameOverride(one: RotaOverride, other: RotaOverride): boolean {
  return (
    one.channelId === other.channelId &&
    one.fromMs === other.fromMs &&
    one.untilMs === other.untilMs
  );
}

/** Steps have no IDs, so each stored one is paired with the edited one that is most like it. */
function pair<Step extends EditedStep>(
  steps: readonly Step[],
  stored: readonly RouteStep[],
): ReadonlyMap<Step, RouteStep> {
  const candidates = steps
    .flatMap((step) => stored.map((former) => ({ step, former, score: likeness(step, former) })))
    .filter(({ score }) => score > 0)
    .sort((one, other) => other.score - one.score);
  const pairs = new Map<Step, RouteStep>();
  for (const { step, former } of candidates) {
    if (!pairs.has(step) && ![...pairs.values()].includes(former)) pairs.set(step, former);
  }
  return pairs;
}

function likeness(step: EditedStep, former: RouteStep): number {
  const shared = step.channelIds.filter((id) => former.channelIds.includes(id)).length;
  const share = shared / Math.max(step.channelIds.length, former.channelIds.length);
  return (
    4 * share + 2 * Number(step.afterMs === former.afterMs) + Number(isSameOrder(step, former))
  );
}

function isSameOrder(step: EditedStep, former: RouteStep): boolean {
  return step.channelIds.join() === former.channelIds.join();
}

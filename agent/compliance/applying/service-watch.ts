import { MINUTE_MS } from '@/common/base/duration';
import type { PassDeps } from '../planning/pass-deps';
import { activatedServices } from '../planning/post-command';
import type { Step } from '../planning/step';
import type { WatchedService } from './stored-steps';
import { type ActivatedService, hasFailed } from './verify-services';

/** A service that has run for this long has accepted its files. */
const WATCH_MS = MINUTE_MS;

export function watchServices(
  { key }: Step,
  services: readonly ActivatedService[],
  { states, clock }: PassDeps,
): void {
  if (services.length === 0) return;
  const others = states
    .of(key)
    .watched?.filter((one) => !services.some(({ name }) => name === one.name));
  const added = services.map((service) => ({ ...service, sinceMs: clock.wallMs() }));
  states.update(key, { watched: [...(others ?? []), ...added] });
}

/** Fails a compliant step while a service that it reloaded or restarted does not stay up. */
export async function inspectWatched(step: Step, deps: PassDeps): Promise<void> {
  const { watched } = deps.states.of(step.key);
  if (watched === undefined || step.resolved === undefined) return;
  const names = step.resolved.postCommands.flatMap(activatedServices);
  const current = watched.filter(({ name }) => names.includes(name));
  const left = (await Promise.all(current.map((service) => observe(service, deps)))).flat();
  deps.states.update(step.key, { watched: left.length > 0 ? left : undefined });
  const name = left.find(({ problem }) => problem !== undefined)?.name;
  if (name === undefined || !step.isCompliant) return;
  const reason = `service ${name} has failed since this change (see "journalctl -u ${name}")`;
  step.hold({ code: 'failed', reason });
}

/** @returns nothing once the watch has ended */
async function observe(
  service: WatchedService,
  { machine, clock }: PassDeps,
): Promise<readonly WatchedService[]> {
  const facts = await machine.service(service.name).catch(() => undefined);
  if (facts?.process === undefined) return [service];
  const { restarts } = facts.process;
  const nowMs = clock.wallMs();
  if (service.restarts !== undefined && restarts > Math.max(1, service.restarts))
    return [{ ...service, restarts, sinceMs: nowMs, problem: 'looping' }];
  if (hasFailed(facts)) return [{ ...service, problem: service.problem ?? 'failed' }];
  if (service.problem === 'failed') return [{ ...service, sinceMs: nowMs, problem: undefined }];
  return Math.abs(nowMs - service.sinceMs) < WATCH_MS ? [service] : [];
}

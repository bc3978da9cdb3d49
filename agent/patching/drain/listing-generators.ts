import type { Compliance } from '@/agent/compliance/compliance';
import type { CompiledRules } from '@/agent/compliance/definitions/compiled-rules';
import type { MemberView } from '@/common/fleet/member';
import { type SyncDeps, type SyncRequest, syncGenerators } from '../sync-generators';
import { serviceName } from './service-peers';

type Generators = Pick<Compliance, 'definitions' | 'reports' | 'refresh' | 'settled'>;

/**
 * The generators that list the members of these services on this host. A failed one is left out,
 * because running it for another member would skip its backoff.
 */
export function generatorsListing(
  names: readonly string[],
  generators: Generators,
): readonly CompiledRules[] {
  const unusable = generators
    .reports()
    .filter(({ state }) => state === 'error' || state === 'not-eligible')
    .map(({ id }) => id);
  return generators
    .definitions()
    .filter(
      ({ id, services }) => !unusable.includes(id) && names.some((one) => services?.has(one)),
    );
}

/** Runs the generators that list a member's services, as a patch run does. */
export function syncListingGenerators(
  request: Omit<SyncRequest, 'ignore'>,
  { generators, ...deps }: Omit<SyncDeps, 'generators'> & { readonly generators: Generators },
  members: readonly MemberView[],
  wallMs: number,
): Promise<string> {
  const member = members.find(({ metadata }) => metadata.id === request.nodeId);
  const names = (member?.metadata.services ?? []).map(serviceName);
  const listing: SyncDeps['generators'] = {
    definitions: () => generatorsListing(names, generators),
    enforce: (id) => generators.refresh(id),
    settled: () => generators.settled(),
  };
  return syncGenerators(
    { ...request, ignore: [] },
    { ...deps, generators: listing },
    members,
    wallMs,
  );
}

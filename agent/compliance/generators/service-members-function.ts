import { buildCatalog, findMembers } from '@/agent/cluster/dns/service-catalog';
import { formatPlural } from '@/common/base/format';
import { REPORTED_SERVICES_MAX } from '@/common/compliance/reported-rules';
import { defineFunction, type ExpressionFunction } from '@/common/expression/define-function';
import { OperationError } from '@/common/expression/errors';
import { fromJson } from '@/common/expression/json';
import { Missing, Unknown } from '@/common/expression/values';
import { preferredTargets } from '@/common/fleet/service-members';
import { DependencyError } from '../planning/rule-outcome';
import type { KnownNodes } from './cluster-values';

/** @param listed collects the names of the services that it is called with */
export function serviceMembersFunction(nodes: KnownNodes, listed: Set<string>): ExpressionFunction {
  return defineFunction({
    name: 'service_members',
    group: 'gossip',
    summary: 'The members that serve a service, as in DNS, in a stable order.',
    parameters: [
      { name: 'service', kind: 'text', help: 'Its name, such as redis.' },
      { name: 'min', kind: 'integer', default: 1, help: 'With fewer members, the file is kept.' },
      { name: 'zone', kind: 'text', default: '', help: 'Filter by zone.' },
    ],
    returns: 'a list of members, each with id, name, zone, address and port',
    examples: [],
    run({ service, min, zone }, { wallMs }) {
      if (service !== '' && listed.size < REPORTED_SERVICES_MAX) listed.add(service.slice(0, 200));
      const all = nodes.unknown?.() ?? nodes.members();
      if (all instanceof Missing) return all;
      if (all.length === 0)
        throw new OperationError('service_members needs gossip, which is off on this node.');
      const catalog = buildCatalog(
        all.filter(({ metadata }) => zone === '' || metadata.zone === zone),
        {
          ignoreChecks: false,
          wallMs,
          isPassing: (member, role) => nodes.fetchedHealth?.(member, role),
        },
      );
      const members = findMembers(catalog, ({ name }) => name === service);
      const pending = members.find(({ isPending }) => isPending);
      if (pending !== undefined)
        return new Unknown(
          `the health of ${service} on ${pending.node.member.name} is not known yet`,
        );
      const serving = members
        .filter(({ excludedBy }) => excludedBy === null)
        .toSorted((one, other) => (one.node.member.id < other.node.member.id ? -1 : 1))
        .flatMap(({ node: { member }, targets }) =>
          preferredTargets(targets).map(({ address, port }) => {
            return { id: member.id, name: member.name, zone: member.zone, address, port };
          }),
        );
      if (serving.length >= min) return fromJson(serving);
      throw new DependencyError(
        `service ${service} has ${formatPlural(serving.length, 'serving member')}, and the minimum is ${min}.`,
      );
    },
  });
}

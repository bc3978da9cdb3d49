import type { RoleHealth } from '@/common/monitoring/role';
import { isInTurn, type PatchPlan, type StoredHost } from './patch-run';

/** A node's membership of a role, as last reported. */
export interface RoleMembership {
  readonly role: string;
  readonly nodeId: string;
  readonly name: string;
  readonly needs: readonly string[];
  readonly health: RoleHealth;
  readonly isLive: boolean;
}

/** The fleet's roles, and the rules for which hosts may be out of service together. */
export class RoleMap {
  readonly #byNode = new Map<string, RoleMembership[]>();
  readonly #byRole = new Map<string, RoleMembership[]>();

  /** @param out hosts that are out of service. They keep the roles that they had before. */
  constructor(
    memberships: readonly RoleMembership[],
    out: readonly Pick<StoredHost, 'nodeId' | 'name' | 'roles'>[] = [],
  ) {
    const lost = out.flatMap(({ nodeId, name, roles }) =>
      roles
        .filter((role) => !memberships.some((one) => one.nodeId === nodeId && one.role === role))
        .map(
          (role) => ({ role, nodeId, name, needs: [], health: 'failing', isLive: true }) as const,
        ),
    );
    for (const one of [...memberships, ...lost]) {
      append(this.#byNode, one.nodeId, one);
      append(this.#byRole, one.role, one);
    }
  }

  rolesOf(nodeId: string): string[] {
    return (this.#byNode.get(nodeId) ?? []).map(({ role }) => role);
  }

  /** The node's roles that have no other member. */
  singleRolesOf(nodeId: string): string[] {
    return this.rolesOf(nodeId).filter((role) => this.#byRole.get(role)?.length === 1);
  }

  /** The other members of the node's roles. */
  peersOf(nodeId: string): RoleMembership[] {
    return this.rolesOf(nodeId)
      .flatMap((role) => this.#byRole.get(role) ?? [])
      .filter((member) => member.nodeId !== nodeId);
  }

  /** Whether two nodes share a role, or one needs a role of the other. */
  conflict(one: string, other: string): boolean {
    return one === other || this.#relies(one, other) || this.#relies(other, one);
  }

  /**
   * Why a role would not stay healthy without the node. It does if all its other members are
   * healthy, or if the healthy ones are a majority of the role.
   * @param absent nodes that count as unhealthy, whatever they last reported
   */
  risk(nodeId: string, absent: ReadonlySet<string>): string | undefined {
    for (const role of this.rolesOf(nodeId)) {
      const others = (this.#byRole.get(role) ?? []).filter((member) => member.nodeId !== nodeId);
      const unhealthy = others.filter(
        (member) => !member.isLive || member.health !== 'passing' || absent.has(member.nodeId),
      );
      const healthyCount = others.length - unhealthy.length;
      if (unhealthy.length === 0 || healthyCount > (others.length + 1) / 2) continue;
      const names = unhealthy.slice(0, 3).map(({ name, isLive, health }) => {
        return `${name} is ${isLive && health !== 'passing' ? health : 'unavailable'}`;
      });
      return `Role ${role} would not stay healthy without this host: ${names.join(', ')}.`;
    }
    return undefined;
  }

  /** Whether the node last reported all its roles as passing. */
  isPassing(nodeId: string): boolean {
    return (this.#byNode.get(nodeId) ?? []).every(({ health }) => health === 'passing');
  }

  /**
   * Whether one of the node's roles has no other member that passes and is present.
   * @param downtimeRoles do not count while the node is their only member
   */
  hasUnservedRole(
    nodeId: string,
    downtimeRoles: readonly string[],
    isPresent: (member: RoleMembership) => boolean,
  ): boolean {
    return this.rolesOf(nodeId).some((role) => {
      const others = (this.#byRole.get(role) ?? []).filter((member) => member.nodeId !== nodeId);
      if (others.length === 0) return !downtimeRoles.includes(role);
      return !others.some((member) => member.health === 'passing' && isPresent(member));
    });
  }

  #relies(one: string, other: string): boolean {
    const roles = this.rolesOf(other);
    return (this.#byNode.get(one) ?? []).some(({ role, needs }) =>
      [role, ...needs].some((name) => roles.includes(name)),
    );
  }
}

function append<Value>(map: Map<string, Value[]>, key: string, value: Value): void {
  const list = map.get(key);
  if (list === undefined) map.set(key, [value]);
  else list.push(value);
}

/**
 * Assigns waves from 1. The first node is the canary and has its wave to itself.
 * @returns the wave of each node ID
 */
export function assignWaves(
  [canary, ...others]: readonly string[],
  roles: RoleMap,
  parallel: number,
): Map<string, number> {
  const waves: string[][] = [];
  for (const nodeId of others) {
    const wave = waves.find(
      (ids) => ids.length < parallel && !ids.some((id) => roles.conflict(id, nodeId)),
    );
    if (wave === undefined) waves.push([nodeId]);
    else wave.push(nodeId);
  }
  const all = canary === undefined ? [] : [[canary], ...waves];
  return new Map(all.flatMap((ids, at) => ids.map((id) => [id, at + 1] as const)));
}

type Turn = Pick<StoredHost, 'nodeId' | 'name' | 'wave' | 'state' | 'isOut'>;

/** Whether a host prevents conflicting hosts from starting. A failure does not end its turn. */
export function holdsTurn({ state, isOut }: Pick<Turn, 'state' | 'isOut'>): boolean {
  return isInTurn(state) || (state === 'failed' && isOut);
}

export interface Admission<Host> {
  readonly start: readonly Host[];
  /** A host of another run that delays this one. */
  readonly blocker: Turn | undefined;
}

/**
 * Selects the hosts of a run that may start now.
 * @param hosts in order
 * @param holders the hosts of all runs that hold a turn
 */
export function admit<Host extends Turn>(
  hosts: readonly Host[],
  { parallel }: Pick<PatchPlan, 'parallel'>,
  roles: RoleMap,
  holders: readonly Turn[],
): Admission<Host> {
  const open = hosts.filter(({ state }) => state === 'waiting' || isInTurn(state));
  const wave = open.filter((host) => host.wave === open[0]?.wave);
  // A canary that had nothing to install has proved nothing.
  const limit = hosts.some(({ state }) => state === 'updated') ? parallel : 1;
  const room = limit - open.filter(({ state }) => state !== 'waiting').length;
  const start: Host[] = [];
  let blocker: Turn | undefined;
  for (const host of wave.filter(({ state }) => state === 'waiting')) {
    if (start.length >= room) break;
    const other = [...holders, ...start].find(({ nodeId }) => roles.conflict(nodeId, host.nodeId));
    if (other === undefined) start.push(host);
    else blocker ??= other;
  }
  return { start, blocker };
}

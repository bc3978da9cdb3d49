import { isIP } from 'node:net';
import { parseSocketAddress } from '@/agent/config/socket-address';
import type { MemberMetadata, MemberView } from '@/common/fleet/member';
import { isDrained } from '@/common/fleet/patch';
import {
  type AnnouncedService,
  decideMembers,
  type MemberDecision,
  RESTART_GRACE_MS,
  type ServiceCandidate,
} from '@/common/fleet/service-members';

export interface CatalogNode {
  readonly member: Pick<MemberMetadata, 'id' | 'name' | 'hostname' | 'zone' | 'groups' | 'roles'>;
  /** IP addresses without ports. */
  readonly addresses: readonly string[];
  readonly gossipPort: number;
  /** Alive, only suspected, or in a planned restart of its agent. */
  readonly isUp: boolean;
  /** Up, and without critical checks unless checks are ignored. */
  readonly isHealthy: boolean;
  readonly services: readonly CatalogService[];
}

/** A role on one node. */
export interface CatalogService extends ServiceCandidate {
  readonly id: string;
  readonly name: string;
  /** This agent has not learned its health yet. */
  readonly isPending: boolean;
}

export type CatalogMember = CatalogService & MemberDecision & { readonly node: CatalogNode };

export interface CatalogOptions {
  readonly ignoreChecks: boolean;
  readonly wallMs: number;
  /**
   * For roles whose health the member does not announce.
   * @returns undefined until the member's health has been fetched
   */
  isPassing(member: MemberMetadata, role: string): boolean | undefined;
}

/** The time for the members of the previous run to respond after a start. */
export const REMEMBERED_MS = 30_000;

/** For a member that serves nothing, so that a stopped agent is listed as dead sooner. */
const IDLE_RESTART_GRACE_MS = 30_000;

/** `unseen`: remembered from before this agent's start, and not suspected by anyone. */
export function presenceOf(
  { state, metadata, accusations, sinceMs }: MemberView,
  wallMs: number,
): 'up' | 'restarting' | 'unseen' | 'down' {
  if (state !== 'dead') return state === 'left' ? 'down' : 'up';
  const ageMs = wallMs - sinceMs;
  if (accusations.length === 0) return ageMs < REMEMBERED_MS ? 'unseen' : 'down';
  const isServing = metadata.services?.some(({ health }) => health === 'passing');
  const graceMs = isServing ? RESTART_GRACE_MS : IDLE_RESTART_GRACE_MS;
  return metadata.isRestarting && ageMs < graceMs ? 'restarting' : 'down';
}

/** Whether DNS and generated files treat the member as up. */
export function isHostUp(view: MemberView, wallMs: number): boolean {
  const presence = presenceOf(view, wallMs);
  return presence === 'up' || presence === 'restarting';
}

/** The members that have not left, with their health: the data behind DNS and HTTP discovery. */
export function buildCatalog(
  members: readonly MemberView[],
  options: CatalogOptions,
): CatalogNode[] {
  return members
    .filter(({ state }) => state !== 'left')
    .map((view) => {
      const { metadata: member } = view;
      const sockets = member.addresses.flatMap((address) => parseSocketAddress(address) ?? []);
      const addresses = [...new Set(sockets.map(({ host }) => host))];
      const isUp = isHostUp(view, options.wallMs);
      const { id, name, hostname, zone, groups, roles } = member;
      return {
        member: { id, name, hostname, zone, groups, roles },
        addresses,
        gossipPort: sockets[0]?.port ?? 0,
        isUp,
        isHealthy: isUp && (options.ignoreChecks || member.checks.critical === 0),
        services: servicesOf(view, addresses, options),
      };
    });
}

/** The selected roles of these nodes, each with whether it serves. */
export function findMembers(
  nodes: readonly CatalogNode[],
  isWanted: (service: CatalogService) => boolean,
): CatalogMember[] {
  return decideMembers(
    nodes.flatMap((node) => node.services.filter(isWanted).map((one) => ({ ...one, node }))),
  );
}

function servicesOf(
  view: MemberView,
  nodeAddresses: readonly string[],
  { wallMs, isPassing }: CatalogOptions,
): CatalogService[] {
  const { metadata: member } = view;
  const presence = presenceOf(view, wallMs);
  const isUp = isHostUp(view, wallMs);
  const placement = { isUp, nodeAddresses, isDraining: isDrained(member.groups) };
  const announced = (member.services ?? []).map(withValidAddresses);
  const fetched = member.roles
    .filter((id) => !announced.some((service) => service.id === id))
    .map((id): CatalogService => {
      const passes = isPassing(member, id);
      const isPending = presence === 'unseen' || (isUp && passes === undefined);
      return { ...placement, id, name: id, health: passes ? 'passing' : 'failing', isPending };
    });
  const isPending = presence === 'unseen';
  return [
    ...announced.map((one) => ({ name: one.id, ...one, ...placement, isPending })),
    ...fetched,
  ];
}

/** An address from another node ends up in DNS records and generated files. */
function withValidAddresses(service: AnnouncedService): AnnouncedService {
  const endpoints = service.endpoints?.filter(
    ({ address }) => isIP(address) && !address.includes('%'),
  );
  return { ...service, ...(endpoints && { endpoints }) };
}

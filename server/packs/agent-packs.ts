import { isDeepStrictEqual } from 'node:util';
import { AppError } from '@/common/base/errors';
import { hashOfText } from '@/common/node/text-hash';
import { GLOBAL_SCOPE, scopeOfZone } from '@/common/packs/pack-revision';
import type {
  NodeDeployments,
  PackDeployments,
  PacksApplied,
} from '@/common/protocol/pack-deployments';
import type { SecretStore } from '@/server/access/secrets/secret-store';
import { ReceivedSecrets } from '@/server/fleet/nodes/received-secret-store';
import type { Bus } from '@/server/platform/live/bus';
import {
  DeploymentSigner,
  type DeploymentSignerDeps,
  type PackReceiver,
} from './deployment-signer';
import { saveApplied, zoneOfNode } from './node-packs-store';
import { findPackNodes, type PackNode } from './parameter-queries';
import { findTexts } from './revision-store';
import { revealText } from './secrets/file-secrets';
import { revealNodeSecrets } from './secrets/node-secrets';
import { assignSecrets, type SecretAssignment } from './secrets/secret-assignment';

export interface AgentPacksDeps extends DeploymentSignerDeps {
  readonly bus: Bus;
  readonly secrets: SecretStore;
}

/** What a node is entitled to, which changes less often than what it uses. */
interface NodePlan {
  readonly node: PackNode;
  readonly deployments: PackDeployments;
  readonly assignments: readonly SecretAssignment[];
}

/** The pack side of agent sessions. */
export interface AgentPacks {
  /** Streams the node's packs and their updates until `signal` aborts. */
  follow(receiver: PackReceiver, signal: AbortSignal): AsyncIterable<NodeDeployments>;
  /**
   * Contents of files deployed to this node, in order, up to the response size limit.
   * @throws {AppError} FORBIDDEN for other files
   */
  texts(nodeId: string, hashes: readonly string[]): Promise<readonly string[]>;
  /** Records which packs the node applied or rejected. */
  recordApplied(nodeId: string, applied: PacksApplied): Promise<void>;
}

/** Agent frames are limited to a megabyte, and a character may need three bytes. */
const ANSWER_LENGTH_MAX = 300_000;

export function createAgentPacks(deps: AgentPacksDeps): AgentPacks {
  const { database, bus, clock } = deps;
  const signer = new DeploymentSigner(deps);
  const received = new ReceivedSecrets(deps);

  async function planOf(receiver: PackReceiver, node: PackNode): Promise<NodePlan> {
    const global = (await signer.find(GLOBAL_SCOPE, receiver))?.order ?? null;
    const own = (await signer.find(scopeOfZone(node.zone), receiver))?.order ?? null;
    const assignments = node.isSupported ? await assignSecrets(database, node) : [];
    return { node, assignments, deployments: { zone: node.zone, global, own } };
  }

  async function configOf({ node, assignments, deployments }: NodePlan): Promise<NodeDeployments> {
    if (!node.isSupported) return deployments;
    const secrets = await revealNodeSecrets(database, deps.secrets, assignments);
    const sent = secrets.filter(({ value }) => value !== null);
    await received.record(
      node.id,
      sent.map(({ pack, name, scope }) => ({ kind: 'pack', pack, name, scope })),
    );
    return {
      ...deployments,
      node: { id: node.id, name: node.name, groups: node.groups.toSorted(), secrets },
    };
  }

  return {
    async *follow(receiver, signal) {
      let plan: NodePlan | undefined;
      const kinds = ['packs', 'resync', 'zones', 'groups', 'desired', 'pack-use'] as const;
      const isRelevant = ({ kind }: { readonly kind: string }): boolean =>
        kind !== 'pack-use' || plan?.assignments.length !== 0;
      using changes = bus.follow(kinds, signal, isRelevant, receiver.nodeId);
      let lastSent = '';
      const nextUpdate = async (isFleetChange: boolean) => {
        const [node] = await findPackNodes(database, receiver.nodeId);
        if (node === undefined) return undefined;
        if (isFleetChange || !isDeepStrictEqual(node, plan?.node)) plan = undefined;
        plan ??= await planOf(receiver, node);
        const config = await configOf(plan);
        const hash = hashOfText(
          JSON.stringify([
            config.zone,
            config.global?.signature,
            config.own?.signature,
            config.node,
          ]),
        );
        if (hash === lastSent) return undefined;
        lastSent = hash;
        return config;
      };
      const first = await nextUpdate(true);
      if (first !== undefined) yield first;
      for await (const events of changes) {
        const next = await nextUpdate(events.some((event) => !('nodeId' in event && event.nodeId)));
        if (next !== undefined) yield next;
      }
    },

    async texts(nodeId, hashes) {
      const zone = (await zoneOfNode(database, nodeId)) ?? '';
      const scopes = [GLOBAL_SCOPE, scopeOfZone(zone)];
      const receiver = { nodeId, handsOn: true };
      const own = await Promise.all(scopes.map((scope) => signer.find(scope, receiver)));
      if (!hashes.every((hash) => own.some((known) => known?.hashes.has(hash)))) {
        throw new AppError('FORBIDDEN', "File not found in this node's current revisions.");
      }
      const texts = new Map(await findTexts(database, hashes));
      for (const [hash, text] of texts)
        texts.set(hash, await revealText(database, deps.secrets, hash, text));
      return fitting(texts, hashes);
    },

    async recordApplied(nodeId, applied) {
      await saveApplied(database, nodeId, applied, clock.wallMs());
      if (!applied.isRepeated) bus.publish({ kind: 'alerts', what: 'outside', id: '' });
    },
  };
}

function fitting(texts: ReadonlyMap<string, string>, hashes: readonly string[]): string[] {
  const answer: string[] = [];
  let length = 0;
  for (const hash of hashes) {
    const text = texts.get(hash);
    if (text === undefined)
      throw new AppError('CONFLICT', `File content ${hash} is missing on the server.`);
    length += text.length;
    if (answer.length > 0 && length > ANSWER_LENGTH_MAX) break;
    answer.push(text);
  }
  return answer;
}

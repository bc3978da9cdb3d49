import { AppError } from '@/common/base/errors';
import { GLOBAL_SCOPE, scopeOfZone } from '@/common/packs/pack-revision';
import type { PackDeployments, PacksApplied } from '@/common/protocol/pack-deployments';
import type { Bus } from '@/server/platform/live/bus';
import {
  DeploymentSigner,
  type DeploymentSignerDeps,
  type PackReceiver,
} from './deployment-signer';
import { saveApplied, zoneOfNode } from './node-packs-store';
import { findTexts } from './revision-store';

export interface AgentPacksDeps extends DeploymentSignerDeps {
  readonly bus: Bus;
}

/** The pack side of agent sessions. */
export interface AgentPacks {
  /** Streams the node's packs and their updates until `signal` aborts. */
  follow(receiver: PackReceiver, signal: AbortSignal): AsyncIterable<PackDeployments>;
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

  async function configOf(receiver: PackReceiver): Promise<PackDeployments | undefined> {
    const zone = await zoneOfNode(database, receiver.nodeId);
    if (zone === undefined) return undefined;
    const global = (await signer.find(GLOBAL_SCOPE, receiver))?.order ?? null;
    const own = (await signer.find(scopeOfZone(zone), receiver))?.order ?? null;
    return { zone, global, own };
  }

  return {
    async *follow(receiver, signal) {
      using changes = bus.follow(['packs', 'zones', 'resync'], signal, (event) => {
        return event.kind !== 'zones' || event.nodeId === '' || event.nodeId === receiver.nodeId;
      });
      let lastSent = '';
      const nextUpdate = async () => {
        const config = await configOf(receiver);
        const text = JSON.stringify([config?.zone, config?.global?.text, config?.own?.text]);
        if (text === lastSent) return undefined;
        lastSent = text;
        return config;
      };
      const first = await nextUpdate();
      if (first !== undefined) yield first;
      for await (const _ of changes) {
        const next = await nextUpdate();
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
      return fitting(await findTexts(database, hashes), hashes);
    },

    async recordApplied(nodeId, { scopes }) {
      await database.transaction((sql) => saveApplied(sql, nodeId, scopes, clock.wallMs()));
      bus.publish({ kind: 'alerts', what: 'outside', id: '' });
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

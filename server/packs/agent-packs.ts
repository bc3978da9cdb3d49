import { GLOBAL_SCOPE, scopeOfZone } from '@/common/domain/pack-revision';
import { AppError } from '@/common/errors';
import type { PackOrders, PacksTaken } from '@/common/protocol/pack-orders';
import type { Bus } from '../live/bus';
import { saveTaken, zoneOfNode } from './node-packs-store';
import { OrderDesk, type OrderDeskDeps, type PackReceiver } from './order-desk';
import { findTexts } from './revision-store';

export interface AgentPacksDeps extends OrderDeskDeps {
  readonly bus: Bus;
}

/** What agents are told of packs, and what they say to it. */
export interface AgentPacks {
  /** The packs for this node, now and whenever they change, until `signal` ends. */
  follow(receiver: PackReceiver, signal: AbortSignal): AsyncIterable<PackOrders>;
  /**
   * Texts of files that this node is to have, as many of the first as fit into an answer.
   * @throws {AppError} FORBIDDEN for others
   */
  texts(nodeId: string, hashes: readonly string[]): Promise<readonly string[]>;
  /** What the node runs now, and what it refused. */
  taken(nodeId: string, taken: PacksTaken): Promise<void>;
}

/** An agent takes frames of a megabyte, in which a character may take three bytes. */
const ANSWER_LENGTH_MAX = 300_000;

export function createAgentPacks(deps: AgentPacksDeps): AgentPacks {
  const { database, bus, clock } = deps;
  const desk = new OrderDesk(deps);

  async function ordersOf(receiver: PackReceiver): Promise<PackOrders | undefined> {
    const zone = await zoneOfNode(database, receiver.nodeId);
    if (zone === undefined) return undefined;
    const global = (await desk.find(GLOBAL_SCOPE, receiver))?.order ?? null;
    const own = (await desk.find(scopeOfZone(zone), receiver))?.order ?? null;
    return { zone, global, own };
  }

  return {
    async *follow(receiver, signal) {
      using changes = bus.follow(['packs', 'zones', 'resync'], signal, (event) => {
        return event.kind !== 'zones' || event.nodeId === '' || event.nodeId === receiver.nodeId;
      });
      let told = '';
      const news = async () => {
        const orders = await ordersOf(receiver);
        const text = JSON.stringify([orders?.zone, orders?.global?.text, orders?.own?.text]);
        if (text === told) return undefined;
        told = text;
        return orders;
      };
      const first = await news();
      if (first !== undefined) yield first;
      for await (const _ of changes) {
        const next = await news();
        if (next !== undefined) yield next;
      }
    },

    async texts(nodeId, hashes) {
      const zone = (await zoneOfNode(database, nodeId)) ?? '';
      const scopes = [GLOBAL_SCOPE, scopeOfZone(zone)];
      const receiver = { nodeId, handsOn: true };
      const own = await Promise.all(scopes.map((scope) => desk.find(scope, receiver)));
      if (!hashes.every((hash) => own.some((known) => known?.hashes.has(hash)))) {
        throw new AppError('FORBIDDEN', 'No present revision of this node has such a file.');
      }
      return fitting(await findTexts(database, hashes), hashes);
    },

    async taken(nodeId, { scopes }) {
      await database.transaction((sql) => saveTaken(sql, nodeId, scopes, clock.wallMs()));
    },
  };
}

function fitting(texts: ReadonlyMap<string, string>, hashes: readonly string[]): string[] {
  const answer: string[] = [];
  let length = 0;
  for (const hash of hashes) {
    const text = texts.get(hash);
    if (text === undefined) throw new AppError('CONFLICT', `The text ${hash} is lost here.`);
    length += text.length;
    if (answer.length > 0 && length > ANSWER_LENGTH_MAX) break;
    answer.push(text);
  }
  return answer;
}

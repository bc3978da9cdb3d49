import { AppError } from '@/common/base/errors';
import type { DeviceSettings, PollAttempt } from '@/common/monitoring/devices/device';
import { POLL_LIMITS, pollResult } from '@/common/monitoring/devices/device-reading';
import type { SnmpCredentials, SnmpTarget } from '@/common/monitoring/devices/snmp-target';
import { NodeSelector, type ProbingDeps } from '@/server/monitors/node-selector';
import type { ProbingNode } from '@/server/monitors/probing-node-queries';
import { bySchema, parseResponse } from '@/server/platform/requests/parse-response';

const CANDIDATES = 5;
/** One node with a network problem must not make a device appear down. */
const OPINIONS = 2;
const TIMEOUT_MS = POLL_LIMITS.durationMs + 10_000;

/** Chooses the node that polls a device, and replaces it when it fails. */
export class DevicePoller {
  readonly #deps: ProbingDeps;
  readonly #selector: NodeSelector;
  /** By address: the node that last got a response. */
  readonly #preferred = new Map<string, string>();

  constructor(deps: ProbingDeps) {
    this.#deps = deps;
    this.#selector = new NodeSelector(deps, 'devices');
  }

  async poll(settings: DeviceSettings, credentials: SnmpCredentials): Promise<PollAttempt> {
    const { address } = settings;
    const attempts: PollAttempt[] = [];
    for (const node of await this.#candidates(settings)) {
      const attempt = await this.#ask(node, { address, credentials });
      if (attempt.outcome === 'ok' || attempt.outcome === 'error') {
        this.#preferred.set(address, node.id);
        return attempt;
      }
      attempts.push(attempt);
      if (attempts.filter(isSilent).length >= OPINIONS) break;
    }
    const where = settings.group === '' ? 'is online' : `in ${settings.group} is online`;
    return attempts.find(isSilent) ?? attempts[0] ?? noPoller(`No node ${where}.`);
  }

  async #candidates({ address, nodes, group }: DeviceSettings): Promise<readonly ProbingNode[]> {
    const preferred = this.#preferred.get(address) ?? '';
    const found = await this.#selector.select({ nodes, group, probes: CANDIDATES }, [preferred]);
    // Named nodes come in alphabetical order.
    const rankOf = ({ id }: ProbingNode) =>
      this.#selector.isAvoided(id) ? 2 : Number(id !== preferred);
    return [...found].sort((a, b) => rankOf(a) - rankOf(b));
  }

  async #ask({ id, name, isMissing }: ProbingNode, target: SnmpTarget): Promise<PollAttempt> {
    if (isMissing) return noPoller(`Node ${name} not found. Edit the device to choose another.`);
    const { ask } = this.#deps;
    try {
      const response = await ask(id, { ask: 'poll-device', target }, { timeoutMs: TIMEOUT_MS });
      const result = parseResponse(response, bySchema(pollResult));
      this.#selector.stopAvoiding(id);
      return { ...result, polledBy: name };
    } catch (error) {
      if (!AppError.is(error)) throw error;
      this.#selector.avoid(id);
      return noPoller(error.message.includes(name) ? error.message : `${name}: ${error.message}`);
    }
  }
}

function isSilent({ outcome }: PollAttempt): boolean {
  return outcome === 'no-response';
}

function noPoller(reason: string): PollAttempt {
  return { outcome: 'no-poller', error: `No node can poll the device. ${reason}`, polledBy: '' };
}

import { AppError } from '@/common/base/errors';
import type { DeviceSettings, PollAttempt } from '@/common/monitoring/devices/device';
import {
  POLL_LIMITS,
  type PolledDevice,
  pollResult,
} from '@/common/monitoring/devices/device-reading';
import type { SnmpCredentials, SnmpTarget } from '@/common/monitoring/devices/snmp-target';
import { lacks } from '@/common/protocol/capabilities';
import { ReceivedSecrets } from '@/server/fleet/nodes/received-secret-store';
import { NodeSelector, type ProbingDeps } from '@/server/monitors/node-selector';
import type { ProbingNode } from '@/server/monitors/probing-node-queries';
import { bySchema, parseResponse } from '@/server/platform/requests/parse-response';
import { findPolledDevice } from './device-store';

const CANDIDATES = 5;
/** One node with a network problem must not make a device appear down. */
const OPINIONS = 2;
const TIMEOUT_MS = POLL_LIMITS.durationMs + 5_000;

/** Chooses the node that polls a device, and replaces it when it fails. */
export class DevicePoller {
  readonly #deps: ProbingDeps;
  readonly #selector: NodeSelector;
  readonly #received: ReceivedSecrets;
  /** Finds the nodes that support SNMPv1 in a fleet with many older agents. */
  readonly #version1Selector: NodeSelector;
  /** By address: the node that last got a response. */
  readonly #preferred = new Map<string, string>();

  constructor(deps: ProbingDeps) {
    this.#deps = deps;
    this.#received = new ReceivedSecrets(deps);
    this.#selector = new NodeSelector(deps, 'devices');
    this.#version1Selector = new NodeSelector(deps, 'device-overrides');
  }

  /** @param nodeId omitted for a device that is not saved yet */
  async poll(
    settings: DeviceSettings,
    credentials: SnmpCredentials,
    nodeId = '',
  ): Promise<PollAttempt> {
    const { address } = settings;
    const device = await findPolledDevice(this.#deps.database, nodeId);
    const attempts: PollAttempt[] = [];
    for (const node of await this.#candidates(settings, credentials)) {
      const attempt = await this.#ask(node, { address, credentials }, device);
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

  async #candidates(
    { address, nodes, group }: DeviceSettings,
    { version }: SnmpCredentials,
  ): Promise<readonly ProbingNode[]> {
    const preferred = this.#preferred.get(address) ?? '';
    const selector = version === '1' ? this.#version1Selector : this.#selector;
    const found = await selector.select({ nodes, group, probes: CANDIDATES }, [preferred]);
    // Named nodes come in alphabetical order.
    const rankOf = ({ id }: ProbingNode) =>
      this.#selector.isAvoided(id) ? 2 : Number(id !== preferred);
    return [...found].sort((a, b) => rankOf(a) - rankOf(b));
  }

  async #ask(node: ProbingNode, target: SnmpTarget, device: PolledDevice): Promise<PollAttempt> {
    const { id, name, isMissing } = node;
    if (isMissing) return noPoller(`Node ${name} not found. Edit the device to choose another.`);
    if (isOlder(node) && target.credentials.version === '1')
      return noPoller(`The agent on ${name} does not support SNMPv1. Upgrade it.`);
    const request = { ask: 'poll-device', target, ...(!isOlder(node) && { device }) } as const;
    await this.#received.record(id, [{ kind: 'device', name: target.address }]);
    try {
      const response = await this.#deps.ask(id, request, { timeoutMs: TIMEOUT_MS });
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

/** It rejects a request that names the device. */
function isOlder({ capabilities }: ProbingNode): boolean {
  return lacks(capabilities ?? [], 'device-overrides');
}

function isSilent({ outcome }: PollAttempt): boolean {
  return outcome === 'no-response';
}

function noPoller(reason: string): PollAttempt {
  return { outcome: 'no-poller', error: `No node can poll the device. ${reason}`, polledBy: '' };
}

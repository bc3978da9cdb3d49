import { randomBytes } from 'node:crypto';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { nodeState } from '@/common/fleet/node';
import {
  DEVICE_GROUP,
  DEVICES_MAX,
  type DeviceDetail,
  type DeviceEdit,
  type DeviceRow,
  type DeviceSettings,
  type DeviceTest,
  type PollAttempt,
} from '@/common/monitoring/devices/device';
import { usagePercent } from '@/common/monitoring/devices/port-speed';
import { parseDeviceAddress, type SnmpCredentials } from '@/common/monitoring/devices/snmp-target';
import { nodeIdOf } from '@/common/node/node-id';
import type { Database, Sql } from '@/server/db/database';
import { findTargets } from '@/server/fleet/exec/target-queries';
import type { DocumentStore } from '@/server/fleet/nodes/document-store';
import { saveMemberOf } from '@/server/fleet/nodes/node-group-store';
import { findNodesNamed } from '@/server/monitoring/watched-node-queries';
import { findProbingNodes } from '@/server/monitors/probing-node-queries';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import type { TimelineService } from '@/server/platform/timeline/timeline-service';
import type { DeviceCredentials } from './device-credentials';
import type { DevicePoller } from './device-poller';
import {
  addDevice,
  type DeviceWithMemory,
  findDevice,
  listDevices,
  type StoredDevice,
  saveSettings,
  saveWatches,
} from './device-store';
import { DEVICE_EPOCH } from './poll-recorder';

export interface DeviceServiceDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly bus: Bus;
  readonly audit: AuditService;
  readonly timeline: TimelineService;
  readonly documents: Pick<DocumentStore, 'save'>;
  readonly credentials: DeviceCredentials;
  readonly poller: DevicePoller;
  removeNode(nodeId: string, by: Actor): Promise<void>;
  /** Starts the polls that are due. */
  wake(): Promise<void>;
}

/** Manages devices that agents poll over SNMP. Unknown devices throw NOT_FOUND. */
export class DeviceService {
  readonly #deps: DeviceServiceDeps;

  constructor(deps: DeviceServiceDeps) {
    this.#deps = deps;
  }

  async list(): Promise<DeviceRow[]> {
    return (await listDevices(this.#deps.database)).map((device) => this.#rowOf(device));
  }

  async get(nodeId: string): Promise<DeviceDetail> {
    const device = await this.#find(nodeId);
    const { system = null, profiles = [], ports = [] } = device.memory ?? {};
    const watches = new Map(Object.entries(device.watches));
    return {
      ...this.#rowOf(device),
      system,
      profiles,
      failures: device.memory?.failures ?? [],
      omittedPorts: device.memory?.omittedPorts ?? 0,
      ports: ports.map(({ name, alias, status, speedMbps, isWatched, ...port }) => {
        const { inBytes, outBytes, inErrors, outErrors } = port;
        const rates = { inBytes, outBytes, inErrors, outErrors };
        return {
          name,
          alias,
          status,
          speedMbps,
          ...rates,
          inPercent: usagePercent(inBytes, speedMbps),
          outPercent: usagePercent(outBytes, speedMbps),
          isWatched: watches.get(name) ?? isWatched,
        };
      }),
    };
  }

  /** Polls once, without saving anything. */
  async test({ nodeId, credentials, ...settings }: DeviceTest): Promise<PollAttempt> {
    return this.#deps.poller.poll(
      settings,
      credentials ?? (await this.#storedCredentials(nodeId, settings)),
      nodeId,
    );
  }

  /** @throws {AppError} INVALID; CONFLICT for a duplicate name or too many devices */
  async save(edit: DeviceEdit, by: Actor): Promise<DeviceRow> {
    const { database, audit, bus, timeline } = this.#deps;
    const { nodeId: existing, name: givenName, groups, credentials: given, ...settings } = edit;
    const before = existing === undefined ? undefined : await this.#find(existing);
    if (before !== undefined && (givenName !== '' || groups.length > 0))
      throw new AppError('INVALID', 'Use nodes.edit to change the name or groups of a device.');
    const credentials = given ?? (await this.#storedCredentials(existing, settings));
    await this.#requirePollingNodes(settings);
    const nodeId = existing ?? nodeIdOf(randomBytes(32));
    const name = before?.name ?? (givenName || (parseDeviceAddress(settings.address)?.host ?? ''));
    const device = { nodeId, name, settings, version: credentials.version };
    await database.transaction(async (sql) => {
      if (before === undefined) await this.#add(sql, device, groups);
      else await saveSettings(sql, device);
      if (given !== undefined) await this.#deps.credentials.save(sql, device, given, by.user.name);
      await audit.record(sql, {
        by,
        action: before === undefined ? 'device.add' : 'device.edit',
        target: `node:${nodeId}`,
        targetName: name,
        ...(before && { before: { ...before.settings, version: before.version } }),
        after: { ...settings, version: device.version, hasNewCredentials: given !== undefined },
      });
    });
    await timeline.record({
      nodeId,
      actor: by.user.name,
      ...(before === undefined
        ? { kind: 'node-enrolled', text: `was added as an SNMP device at ${settings.address}` }
        : { kind: 'node-edited', text: 'has new SNMP settings' }),
    });
    bus.publish({ kind: 'node', nodeId });
    bus.publish({ kind: 'groups', nodeId });
    await this.#deps.wake();
    return this.#rowOf(await this.#find(nodeId));
  }

  async watchPorts(
    { nodeId, ports, watched }: { nodeId: string; ports: readonly string[]; watched: boolean },
    by: Actor,
  ): Promise<void> {
    const { database, audit } = this.#deps;
    const { name, memory } = await this.#find(nodeId);
    const unknown = ports.find((port) => !memory?.ports.some((known) => known.name === port));
    if (unknown !== undefined)
      throw new AppError('NOT_FOUND', `Port ${unknown} not found on ${name}.`);
    await database.transaction(async (sql) => {
      await saveWatches(sql, nodeId, Object.fromEntries(ports.map((port) => [port, watched])));
      await audit.record(sql, {
        by,
        action: 'device.watch-ports',
        target: `node:${nodeId}`,
        targetName: name,
        after: { ports, watched },
      });
    });
    await this.#deps.wake();
  }

  async remove(nodeId: string, by: Actor): Promise<void> {
    await this.#find(nodeId);
    await this.#deps.removeNode(nodeId, by);
  }

  async #add(
    sql: Sql,
    device: Pick<StoredDevice, 'nodeId' | 'name' | 'settings' | 'version'>,
    groups: readonly string[],
  ): Promise<void> {
    const { nodeId, name } = device;
    const others = await listDevices(sql);
    if (others.length >= DEVICES_MAX)
      throw new AppError('CONFLICT', `The limit of ${DEVICES_MAX} devices is reached.`);
    const namesakes = await findNodesNamed(sql, [name.toLowerCase()]);
    if (namesakes.some((other) => other.name.toLowerCase() === name.toLowerCase()))
      throw new AppError(
        'CONFLICT',
        `A node or device named ${name} already exists. Choose another name.`,
      );
    const atMs = this.#deps.clock.wallMs();
    await addDevice(sql, { ...device, groups: [...new Set(groups)].sort(), now: new Date(atMs) });
    const memberships = [{ group: DEVICE_GROUP, source: 'detected', detector: '', sinceMs: atMs }];
    const origin = { nodeId, atMs, epoch: DEVICE_EPOCH, currentEpoch: DEVICE_EPOCH, sequence: 0 };
    await this.#deps.documents.save(sql, [
      { origin, documents: [{ kind: 'groups', key: '', content: { memberships } }] },
    ]);
    await saveMemberOf(sql, nodeId);
  }

  async #requirePollingNodes({ nodes, group }: DeviceSettings): Promise<void> {
    if (
      nodes.length === 0 &&
      group !== '' &&
      (await findTargets(this.#deps.database, group)).length === 0
    )
      throw new AppError('INVALID', `No node with an agent is in the polling group ${group}.`);
    if (nodes.length === 0) return;
    if (group !== '') throw new AppError('INVALID', 'Choose polling nodes or a group, not both.');
    const found = await findProbingNodes(
      this.#deps.database,
      { nodes, group, probes: nodes.length },
      { capability: 'devices', preferred: [], avoided: [] },
      this.#deps.clock.wallMs(),
    );
    const missing = found.find(({ isMissing }) => isMissing);
    if (missing !== undefined)
      throw new AppError('INVALID', `Polling node ${missing.name} not found. It needs an agent.`);
  }

  async #storedCredentials(
    nodeId: string | undefined,
    settings: DeviceSettings,
  ): Promise<SnmpCredentials> {
    if (nodeId === undefined) throw new AppError('INVALID', 'A new device needs credentials.');
    await this.#find(nodeId);
    return this.#deps.credentials.reveal(this.#deps.database, { nodeId, settings });
  }

  async #find(nodeId: string): Promise<DeviceWithMemory> {
    const device = await findDevice(this.#deps.database, nodeId);
    if (device === undefined) throw new AppError('NOT_FOUND', `Device ${nodeId} not found.`);
    return device;
  }

  #rowOf(device: StoredDevice): DeviceRow {
    const { nodeId, name, settings, version, error, polledBy, deviceState } = device;
    const lastReportMs = device.lastReportAt?.getTime() ?? null;
    const state = nodeState({ deviceState, lastReportMs, peers: null }, this.#deps.clock.wallMs());
    return { nodeId, name, ...settings, version, state, error, polledBy };
  }
}

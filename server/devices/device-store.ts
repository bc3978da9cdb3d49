import type { NodeState } from '@/common/fleet/node';
import type { DeviceRow, DeviceSettings } from '@/common/monitoring/devices/device';
import type { PolledDevice } from '@/common/monitoring/devices/device-reading';
import type { Sql } from '@/server/db/database';
import { toJson } from '@/server/db/json-column';
import type { DeviceMemory } from './device-memory';

/** What decides when a device is polled. */
export interface ScheduledDevice {
  readonly nodeId: string;
  readonly settings: DeviceSettings;
  /** Rises with each edit. */
  readonly revision: number;
  /** Consecutive failed polls. */
  readonly failures: number;
}

export interface StoredDevice extends ScheduledDevice, Pick<DeviceRow, 'name' | 'version'> {
  readonly deviceState: NodeState;
  readonly lastReportAt: Date | null;
  readonly error: string;
  readonly polledBy: string;
}

export interface DeviceWithMemory extends StoredDevice {
  readonly watches: Readonly<Record<string, boolean>>;
  readonly memory: DeviceMemory | null;
}

export interface NewDevice extends Pick<StoredDevice, 'nodeId' | 'name' | 'settings' | 'version'> {
  readonly groups: readonly string[];
  readonly now: Date;
}

const COLUMNS = `"nodeId", name, settings, version, revision, failures, error, "polledBy",
  "deviceState", "lastReportAt"`;
const DEVICES = '"Device" JOIN "Node" ON id = "nodeId"';

export async function listDevices(sql: Sql): Promise<readonly StoredDevice[]> {
  const { rows } = await sql.query<StoredDevice>(
    `SELECT ${COLUMNS} FROM ${DEVICES} ORDER BY lower(name), id`,
  );
  return rows;
}

export async function listScheduledDevices(sql: Sql): Promise<readonly ScheduledDevice[]> {
  const { rows } = await sql.query<ScheduledDevice>(
    'SELECT "nodeId", settings, revision, failures FROM "Device"',
  );
  return rows;
}

export async function findDevice(sql: Sql, nodeId: string): Promise<DeviceWithMemory | undefined> {
  const { rows } = await sql.query<DeviceWithMemory>(
    `SELECT ${COLUMNS}, watches, memory FROM ${DEVICES} WHERE id = $1`,
    [nodeId],
  );
  return rows[0];
}

export async function findPolledDevice(sql: Sql, nodeId: string): Promise<PolledDevice> {
  const { rows } = await sql.query<PolledDevice>(
    'SELECT id, name, "memberOf" AS groups FROM "Node" WHERE id = $1',
    [nodeId],
  );
  return rows[0] ?? { id: '', name: '', groups: [] };
}

/** Its public key is not an Ed25519 key, so no agent can open a session for it. */
export async function addDevice(sql: Sql, device: NewDevice): Promise<void> {
  const { nodeId, name, settings, version, groups, now } = device;
  await sql.prisma.node.create({
    data: {
      id: nodeId,
      publicKey: new TextEncoder().encode(`device:${nodeId}`),
      hostname: name,
      name,
      groups: [...groups],
      addresses: [settings.address],
      enrolledAt: now,
      admissionAt: now,
      capabilities: [],
      deviceState: 'pending',
      device: { create: { settings: toJson(settings), version } },
    },
    select: { id: true },
  });
}

export async function saveSettings(
  sql: Sql,
  { nodeId, settings, version }: Pick<StoredDevice, 'nodeId' | 'settings' | 'version'>,
): Promise<void> {
  const addresses = [settings.address];
  await sql.prisma.node.updateMany({ where: { id: nodeId }, data: { addresses } });
  const data = { settings: toJson(settings), version, revision: { increment: 1 } };
  await sql.prisma.device.updateMany({ where: { nodeId }, data });
}

export async function saveWatches(
  sql: Sql,
  nodeId: string,
  watches: DeviceWithMemory['watches'],
): Promise<void> {
  await sql.query(
    'UPDATE "Device" SET watches = watches || $2::jsonb, revision = revision + 1 WHERE "nodeId" = $1',
    [nodeId, JSON.stringify(watches)],
  );
}

/** @returns the sequence number for a poll's report; undefined if the device was edited or removed */
export async function claimPoll(
  sql: Sql,
  { nodeId, revision }: ScheduledDevice,
): Promise<number | undefined> {
  const { rows } = await sql.query<{ polls: number }>(
    'UPDATE "Device" SET polls = polls + 1 WHERE "nodeId" = $1 AND revision = $2 RETURNING polls',
    [nodeId, revision],
  );
  return rows[0]?.polls;
}

export interface PollRecord
  extends Pick<StoredDevice, 'nodeId' | 'deviceState' | 'failures' | 'error' | 'polledBy'> {
  /** Null keeps the previous one. */
  readonly memory: DeviceMemory | null;
}

export async function savePoll(sql: Sql, poll: PollRecord): Promise<void> {
  const { nodeId, deviceState, failures, error, polledBy, memory } = poll;
  await sql.query('UPDATE "Node" SET "deviceState" = $2, os = coalesce($3, os) WHERE id = $1', [
    nodeId,
    deviceState,
    memory?.system.description || null,
  ]);
  await sql.query(
    `UPDATE "Device" SET failures = $2, error = $3, "polledBy" = $4, memory = coalesce($5::jsonb, memory)
     WHERE "nodeId" = $1`,
    [nodeId, failures, error, polledBy, memory && JSON.stringify(memory)],
  );
}

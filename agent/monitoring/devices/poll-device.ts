import type { Pack } from '@/agent/packs/pack-tree';
import { parameterScope } from '@/agent/packs/parameter-scope';
import { clipped } from '@/common/base/text';
import type { RootScope } from '@/common/expression/scope';
import { ITEM_LIMITS } from '@/common/monitoring/check';
import {
  type DeviceReading,
  POLL_LIMITS,
  type PolledDevice,
  type PollResult,
  type ProfileReading,
  type ReadFailure,
} from '@/common/monitoring/devices/device-reading';
import { PORTS_CHECK } from '@/common/monitoring/devices/port-format';
import type { SnmpTarget } from '@/common/monitoring/devices/snmp-target';
import type { Evaluator } from '../expression/evaluator';
import { ColumnWalker } from './column-walker';
import { type CompiledProfile, compileProfile } from './compiled-profile';
import { DeviceObjects } from './device-objects';
import { deviceVariants, portThresholds } from './device-overrides';
import { deviceText } from './device-text';
import { compareOids } from './oid-order';
import { firstOid } from './profile-rows';
import { readPorts } from './read-ports';
import { readProfile } from './read-profile';
import { asSnmpError, SnmpError } from './snmp-error';
import { SnmpSession } from './snmp-session';
import { amountOf } from './snmp-value';

export interface PollDeviceDeps {
  readonly packs: readonly Pack[];
  readonly evaluator: Pick<Evaluator, 'language' | 'surroundings'>;
  /** Selects the check overrides that apply. */
  readonly device?: PolledDevice;
  readonly durationMs?: number;
}

interface PackProfile {
  readonly pack: Pack;
  readonly profile: CompiledProfile;
  readonly parameters: RootScope;
}

const SYS_OBJECT_ID = '1.3.6.1.2.1.1.2.0';
/** sysDescr, sysUpTime, sysName and sysLocation. */
const SYSTEM = [1, 3, 5, 6].map((object) => `1.3.6.1.2.1.1.${object}.0`);

const UNNAMED: PolledDevice = { id: '', name: '', groups: [] };

/** A reload replaces the objects of changed packs. */
const compiled = new WeakMap<Pack, readonly PackProfile[]>();

/** Reads a device once. It keeps no state, so any agent can make the next poll. */
export async function pollDevice(target: SnmpTarget, deps: PollDeviceDeps): Promise<PollResult> {
  let session: SnmpSession | undefined;
  try {
    session = await SnmpSession.open(target, deps.durationMs ?? POLL_LIMITS.durationMs);
    return { outcome: 'ok', reading: await readDevice(new ColumnWalker(session), deps) };
  } catch (error) {
    const { kind, message } = asSnmpError(error);
    return { outcome: kind === 'silent' ? 'no-response' : 'error', error: clipped(message, 1_000) };
  } finally {
    session?.close();
  }
}

async function readDevice(walker: ColumnWalker, deps: PollDeviceDeps): Promise<DeviceReading> {
  // Every device accepts a request for one value, so silence means that it is unreachable.
  const [identity = {}] = await walker.get([SYS_OBJECT_ID]);
  if (identity.error?.kind === 'silent' || identity.error?.kind === 'final') throw identity.error;
  const system = (await walker.get(SYSTEM)).map(({ value }) => value ?? null);
  const [description, ticks, name, location] = system;
  const objectId = deviceText(identity.value);
  const objects = new DeviceObjects(walker);
  const { ports, omitted, error } = await readPorts(objects);
  const { failures, ...tables } = await readProfiles(objects, objectId, deps);
  if (ports.length + tables.profiles.length === 0) {
    if (error !== undefined) throw error;
    if (objectId === '' && system.every((value) => value === null))
      throw new SnmpError('The device responds, but returns no data. Check its SNMP view.');
  }
  const uptime = amountOf(ticks);
  return {
    name: deviceText(name),
    description: deviceText(description),
    location: deviceText(location),
    objectId,
    uptimeSeconds: uptime === null ? null : uptime / 100,
    ports,
    omittedPorts: omitted,
    portThresholds: portThresholds(deps.packs, deps.device ?? UNNAMED),
    ...tables,
    failures: error === undefined ? failures : [portFailure(error), ...failures],
  };
}

function portFailure({ message }: SnmpError): ReadFailure {
  const error = clipped(message, ITEM_LIMITS.outputLength);
  return { id: PORTS_CHECK.id, level: 'core', path: '', summary: '', error };
}

async function readProfiles(
  objects: DeviceObjects,
  objectId: string,
  { packs, evaluator, device = UNNAMED }: PollDeviceDeps,
) {
  const all = packs.flatMap((pack) => profilesOf(pack, evaluator));
  const applying = all.filter(({ profile }) => profile.appliesTo(objectId));
  // Most profiles have no rows, which a few shared requests establish.
  const firstOids = applying.map(({ profile }) => firstOid(profile));
  await objects.load(firstOids);
  // Some table is faulty, so the last one that failed keeps its error.
  const failed = [...new Set(firstOids)].filter((oid) => objects.at(oid).error).sort(compareOids);
  await objects.clearErrorsOfAbsent(failed.slice(0, -1));
  const profiles: ProfileReading[] = [];
  const failures: ReadFailure[] = [];
  // Without the object ID, a vendor's profile may still apply, so its check must not be removed.
  const undecided = objectId === '' ? all.filter((one) => !applying.includes(one)) : [];
  const emptyProfiles = undecided.map(({ profile }) => profile.check.id);
  for (const { pack, profile, parameters } of applying) {
    const { reading, failure } = await readProfile(objects, profile, {
      contextOf: (roots) => evaluator.surroundings({ ...roots, parameters }),
      variantOf: deviceVariants(pack, profile.check.file.name, device),
    });
    if (failure !== undefined) failures.push(failure);
    else if (reading === undefined) emptyProfiles.push(profile.check.id);
    if (reading?.items.length) profiles.push(reading);
  }
  if (profiles.length > POLL_LIMITS.profiles)
    throw new SnmpError(`More than ${POLL_LIMITS.profiles} profiles apply to the device.`);
  return { profiles, emptyProfiles, failures };
}

function profilesOf(pack: Pack, { language }: PollDeviceDeps['evaluator']): readonly PackProfile[] {
  const profiles =
    compiled.get(pack) ??
    pack.files.devices
      .filter(({ enabled }) => enabled)
      .map((file) => ({
        pack,
        profile: compileProfile(file, language),
        parameters: parameterScope(pack),
      }));
  compiled.set(pack, profiles);
  return profiles;
}

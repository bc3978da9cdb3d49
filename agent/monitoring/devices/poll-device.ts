import type { Pack } from '@/agent/packs/pack-tree';
import { parameterScope } from '@/agent/packs/parameter-scope';
import { formatDuration } from '@/common/base/duration';
import { clipped } from '@/common/base/text';
import type { RootScope } from '@/common/expression/scope';
import {
  type DeviceReading,
  POLL_LIMITS,
  type PollResult,
  type ProfileReading,
} from '@/common/monitoring/devices/device-reading';
import type { SnmpTarget } from '@/common/monitoring/devices/snmp-target';
import type { Evaluator } from '../expression/evaluator';
import { type CompiledProfile, compileProfile } from './compiled-profile';
import { deviceText } from './device-text';
import { readPorts } from './read-ports';
import { readProfile } from './read-profile';
import { SnmpError } from './snmp-error';
import { type SnmpReader, SnmpSession } from './snmp-session';

export interface PollDeviceDeps {
  readonly packs: readonly Pack[];
  readonly evaluator: Pick<Evaluator, 'language' | 'surroundings'>;
}

interface PackProfile {
  readonly profile: CompiledProfile;
  readonly parameters: RootScope;
}

/** sysDescr, sysObjectID, sysUpTime, sysName and sysLocation. */
const SYSTEM = [1, 2, 3, 5, 6].map((object) => `1.3.6.1.2.1.1.${object}.0`);

/** A reload replaces the objects of changed packs. */
const compiled = new WeakMap<Pack, readonly PackProfile[]>();

/** Reads a device once. It keeps no state, so any agent can make the next poll. */
export async function pollDevice(target: SnmpTarget, deps: PollDeviceDeps): Promise<PollResult> {
  const signal = AbortSignal.timeout(POLL_LIMITS.durationMs);
  let session: SnmpSession | undefined;
  try {
    session = await SnmpSession.open(target, signal);
    return { outcome: 'ok', reading: await readDevice(session, deps) };
  } catch (error) {
    if (error instanceof SnmpError)
      return {
        outcome: error.isSilent ? 'no-response' : 'error',
        error: clipped(error.message, 1_000),
      };
    if (!signal.aborted) throw error;
    const limit = formatDuration(POLL_LIMITS.durationMs);
    return { outcome: 'error', error: `The poll of ${target.address} took longer than ${limit}.` };
  } finally {
    session?.close();
  }
}

async function readDevice(reader: SnmpReader, deps: PollDeviceDeps): Promise<DeviceReading> {
  const values = (await reader.get(SYSTEM)).map(({ value }) => value);
  const [description, objectId, ticks, name, location] = values;
  const ports = await readPorts(reader);
  const { profiles, emptyProfiles } = await readProfiles(reader, deviceText(objectId), deps);
  if (values.every((value) => value === null) && ports.length + profiles.length === 0)
    throw new SnmpError('The device responds, but returns no data. Check its SNMP view.');
  return {
    name: deviceText(name),
    description: deviceText(description),
    location: deviceText(location),
    objectId: deviceText(objectId),
    uptimeSeconds: typeof ticks === 'number' && ticks >= 0 ? ticks / 100 : null,
    ports,
    profiles,
    emptyProfiles,
  };
}

async function readProfiles(
  reader: SnmpReader,
  objectId: string,
  { packs, evaluator }: PollDeviceDeps,
): Promise<Pick<DeviceReading, 'profiles' | 'emptyProfiles'>> {
  const profiles: ProfileReading[] = [];
  const emptyProfiles: string[] = [];
  const all = packs.flatMap((pack) => profilesOf(pack, evaluator));
  for (const { profile, parameters } of all.filter((one) => one.profile.appliesTo(objectId))) {
    const reading = await readProfile(reader, profile, (roots) =>
      evaluator.surroundings({ ...roots, parameters }),
    ).catch((error: unknown) => {
      if (!(error instanceof SnmpError)) throw error;
      throw new SnmpError(`Profile ${profile.check.id}: ${error.message}`);
    });
    if (reading === undefined) emptyProfiles.push(profile.check.id);
    else if (reading.items.length > 0) profiles.push(reading);
  }
  if (profiles.length > POLL_LIMITS.profiles)
    throw new SnmpError(`More than ${POLL_LIMITS.profiles} profiles apply to the device.`);
  return { profiles, emptyProfiles };
}

function profilesOf(pack: Pack, { language }: PollDeviceDeps['evaluator']): readonly PackProfile[] {
  const profiles =
    compiled.get(pack) ??
    pack.files.devices
      .filter(({ enabled }) => enabled)
      .map((file) => ({
        profile: compileProfile(file, language),
        parameters: parameterScope(pack),
      }));
  compiled.set(pack, profiles);
  return profiles;
}

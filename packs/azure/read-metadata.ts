import { z } from 'zod';
import { fetchText } from '@/agent/collectors/network/fetch-text';
import { readServiceUrl } from '@/agent/collectors/network/service-url';

/** Excludes tags and user data, which may contain secrets. */
const computeSchema = z.object({
  name: z.string(),
  vmId: z.string(),
  vmSize: z.string(),
  location: z.string(),
  zone: z.string().default(''),
  resourceGroupName: z.string(),
});

const eventsSchema = z.object({
  Events: z.array(
    z.object({
      EventType: z.string(),
      Resources: z.array(z.string()),
      NotBefore: z.string().default(''),
    }),
  ),
});

export async function readMetadata(address: string, signal: AbortSignal) {
  const base = readServiceUrl(address, 'azure.url').url;
  async function get<Value>(path: string, schema: z.ZodType<Value>): Promise<Value> {
    const url = new URL(`/metadata/${path}`, base).href;
    const { status, text } = await fetchText({ url, headers: { Metadata: 'true' }, signal });
    if (status !== 200) throw new Error(`${url} returned HTTP ${status}.`);
    try {
      return schema.parse(JSON.parse(text));
    } catch {
      throw new Error(`${url} did not return Azure metadata.`);
    }
  }
  const vm = await get('instance/compute?api-version=2021-02-01', computeSchema);
  const scheduled = await get('scheduledevents?api-version=2020-07-01', eventsSchema);
  // Every member of an availability set receives the events of all members.
  const events = scheduled.Events.filter(({ Resources }) =>
    Resources.some((name) => name.toLowerCase() === vm.name.toLowerCase()),
  );
  return {
    name: vm.name,
    vm_id: vm.vmId,
    vm_size: vm.vmSize,
    location: vm.location.toLowerCase(),
    zone: vm.zone,
    resource_group: vm.resourceGroupName,
    events: events.map(({ EventType, NotBefore }) =>
      NotBefore === '' ? `${EventType} has started` : `${EventType} is scheduled for ${NotBefore}`,
    ),
    terminating: events.some(({ EventType }) => ['Preempt', 'Terminate'].includes(EventType)),
  };
}

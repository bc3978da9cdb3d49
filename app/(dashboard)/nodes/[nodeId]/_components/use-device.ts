'use client';
import { useQuery } from '@tanstack/react-query';
import { useTRPC } from '@/app/_lib/trpc';
import type { DeviceDetail } from '@/common/monitoring/devices/device';
import { usePolling } from '../../../monitors/_components/use-polling';

/** A device, server-rendered and then refreshed. */
export function useDevice(first: DeviceDetail): DeviceDetail {
  const { devices } = useTRPC();
  const options = { ...usePolling(), initialData: first };
  return useQuery(devices.get.queryOptions({ nodeId: first.nodeId }, options)).data;
}

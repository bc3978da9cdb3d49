import { askHelper } from '@/agent/platform/windows/helper';
import { parseServices, type WindowsService } from '@/agent/platform/windows/services';
import type { Host } from './host';

export async function windowsServices(host: Host, signal: AbortSignal): Promise<WindowsService[]> {
  return parseServices(
    await askHelper((words) => host.run(words, { timeoutMs: 4_000, signal }), 'services'),
  );
}

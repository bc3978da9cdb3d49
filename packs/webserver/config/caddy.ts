import { posix } from 'node:path';
import { z } from 'zod';
import type { Host } from '@/agent/collectors/host';
import { parseJson } from '@/common/base/json';
import type { WebConfig } from './web-config';

const log = z.object({
  writer: z.object({ filename: z.string().optional() }).optional(),
  encoder: z.object({ format: z.string() }).optional(),
  include: z.array(z.string()).optional(),
  level: z.string().optional(),
});
const config = z.object({ logging: z.object({ logs: z.record(z.string(), log) }) });

/** Reads the JSON that Caddy saves at each load, whichever format it was configured in. */
export async function readCaddyConfig(host: Host, main: string): Promise<WebConfig> {
  const text = host.tryUntrustedText ? host.tryUntrustedText(main) : host.tryText(main);
  const json = parseJson(text ?? '');
  const declared = config.safeParse(json).data?.logging.logs ?? {};
  const logs = Object.values(declared).flatMap(({ writer, encoder, include, level = 'info' }) => {
    const path = writer?.filename ?? '';
    const isUsable =
      posix.isAbsolute(path) &&
      (include?.some((name) => /^http(?:$|\.log(?:$|\.access|\.error))/.test(name)) ?? true) &&
      /^(?:json|console|filter|append)$/.test(encoder?.format ?? 'json');
    // A log of errors alone has no rate.
    return isUsable && /^(?:info|debug)$/i.test(level) ? { path, format: '' } : [];
  });
  const upstreams = [...(text ?? '').matchAll(/"dial":\s*"([^"]+)"/g)].map(([, dial = '']) => dial);
  return { listeners: [], certificates: [], logs, ...(json !== undefined && { upstreams }) };
}

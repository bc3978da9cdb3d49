import { z } from 'zod';
import { zone } from '@/agent/config/setting-schemas';

export const zoneOption = zone.optional().describe("Zone. Default: this node's zone.");

export const eraseOption = z.boolean().default(false).describe('Replace the existing key.');

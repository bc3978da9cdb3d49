// Compresses the built dashboard in the given checkout; see lib/page-compression.mjs.
import { availableParallelism } from 'node:os';
import { compressAssets } from './lib/page-compression.mjs';

// Only the launcher opens a channel. It closes however the launcher ends.
const isBackground = process.send !== undefined;
if (isBackground) {
  if (!process.connected) process.exit();
  process.on('disconnect', () => process.exit()).channel?.unref();
}
await compressAssets(process.argv[2] ?? '.', isBackground ? 1 : availableParallelism());

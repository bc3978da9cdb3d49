import { lockDirectory } from '@/server/db/directory-lock';

// Run by `OtherProcess`: acquires the lock, reports it and keeps running.
await lockDirectory(process.argv[2] ?? '');
process.stdout.write('locked\n');
setInterval(() => undefined, 60_000);

// The build saves this output as commands.json, so that `opsbro` can list and complete the server's
// commands without loading the server.
import { outlineServerCommands } from './command-list';

process.stdout.write(JSON.stringify(outlineServerCommands()));

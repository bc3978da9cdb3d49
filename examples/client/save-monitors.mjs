// Creates or updates an HTTP monitor for each NAME=URL argument. Scope: monitors:write.
import { createClient } from 'opsbro-client';

const { OPSBRO_URL: url = '', OPSBRO_TOKEN: token = '', OPSBRO_PIN: pin } = process.env;
const client = createClient({ url, token, pin });

for (const argument of process.argv.slice(2)) {
  const [, name, target] = /^([^=]+)=(.+)$/.exec(argument) ?? [];
  if (!name || !target) throw new Error(`Expected NAME=URL, found ${argument}.`);
  // Saving an unchanged monitor creates no revision.
  await client.monitors.save.mutate({
    name,
    definition: { type: 'http', target, interval: '30s' },
    replace: true,
  });
  console.log(`Saved ${name}.`);
}

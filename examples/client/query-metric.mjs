// Prints the current values of a PromQL query. Scope: metrics:read.
import { createClient } from 'opsbro-client';

const { OPSBRO_URL: url = '', OPSBRO_TOKEN: token = '', OPSBRO_PIN: pin } = process.env;
const client = createClient({ url, token, pin });

const query = process.argv[2] ?? 'max by (node) (loadaverage_load1)';
const { series, warnings } = await client.metrics.instantQuery.query({ query });
for (const warning of warnings) console.warn(warning);
if (series.length === 0) throw new Error(`No data for ${query}.`);
for (const { labels, value } of series)
  console.log(JSON.stringify(labels), value === null ? 'no value' : value.toFixed(2));

/**
 * Series churn, as with containers: ten nodes each create 5,000 series per simulated day. The
 * store's memory and the cost per day must not grow.
 *
 *     npm run bench -- churn [series]
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { NOT_STORED } from '@/server/metrics/storage/series-index';
import {
  addNode,
  cores,
  DAY_MS,
  ingest,
  openStore,
  START_MS,
} from '../server/metrics/storage/store-fixture';
import { FakeClock } from '../support/fake-clock';
import { openTestDatabase } from '../support/test-database';

const NODES = Array.from({ length: 10 }, (_, node) => `node-${node}`);
const OF_A_DAY = cores(5_000);
const A_DAY = NODES.length * OF_A_DAY.length;
const days = Number(process.argv[2] ?? 10_000_000) / A_DAY;

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

const clock = new FakeClock(START_MS);
const database = await openTestDatabase({ statementLimitMs: 600_000, transactionLimitMs: 600_000 });
const store = await openStore(database, { clock });
for (const nodeId of NODES) await addNode(database, nodeId);

for (let day = 1; day <= days; day++) {
  const cpuBefore = process.cpuUsage();
  const series = OF_A_DAY.map((one) => ({ ...one, labels: { ...one.labels, day: `${day}` } }));
  for (const nodeId of NODES) {
    const seriesIds = Uint32Array.from(await store.resolve(database, nodeId, series));
    if (seriesIds.includes(NOT_STORED)) throw new Error(`series of day ${day} found no room`);
    await ingest(store, database, {
      atMs: clock.wallMs(),
      seriesIds,
      values: Float64Array.from(seriesIds),
    });
  }
  await clock.advance(DAY_MS);
  await store.seal();
  await store.checkpoint();
  const { user, system } = process.cpuUsage(cpuBefore);
  collectGarbage();
  const heap = `heap ${Math.round(process.memoryUsage().heapUsed / 1e6)} MB`;
  console.info(
    `${day * A_DAY} series: ${heap}, ${Math.round((user + system) / A_DAY)} µs of a processor each`,
  );
}
await database.close();
process.exit();

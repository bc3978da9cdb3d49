/**
 * Cost of the notification queue during a day with no reachable channel, and until it drains
 * afterwards. Uses the real dispatcher, queue, embedded database and receiver in simulated time.
 *
 *     npm run bench -- alert-outage [nodes] [changes]
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { AlertRig } from '../server/alerting/alert-rig';

const NODES = Number(process.argv[2] ?? 50);
const CHANGES = Number(process.argv[3] ?? 2_000);
const CHANNELS = ['ops', 'team', 'pager'];
const MINUTE = 60_000;
/** Retries soon back off to 15 minutes. */
const STEP = 5 * MINUTE;
const DAY_STEPS = 288;
/** Number of failing checks at any time. */
const WRONG = 100;

/** CPU seconds of the whole process: dispatcher, queue, database and receiver. */
async function cpuSecondsOf(work: () => Promise<void>): Promise<number> {
  const begun = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(begun);
  return (user + system) / 1e6;
}

function heapMb(): number {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  return process.memoryUsage().heapUsed / 1e6;
}

async function queue({ database }: AlertRig) {
  const { rows } = await database.query<{ state: string; count: number }>(
    `SELECT state, count(*)::int4 FROM "AlertDelivery" GROUP BY 1`,
  );
  const size = `SELECT pg_total_relation_size('"AlertDelivery"')::int4 AS bytes`;
  const [table] = (await database.query<{ bytes: number }>(size)).rows;
  const messages = rows.reduce((sum, { count }) => sum + count, 0);
  const waiting = rows.find(({ state }) => state === 'waiting')?.count ?? 0;
  return { messages, waiting, tableMb: (table?.bytes ?? 0) / 1e6 };
}

/** Alternates between failing a check and recovering the longest-failing one. */
async function change(rig: AlertRig, at: number): Promise<void> {
  const isBad = at % 2 === 0;
  const which = Math.floor(at / 2) - (isBad ? 0 : WRONG);
  if (which < 0) return;
  const check = `bench.part-${Math.floor(which / NODES) % 20}`;
  await rig.check(`n${which % NODES}`, check, isBad ? 'critical' : 'ok');
}

async function day(rig: AlertRig): Promise<number> {
  let waitingMax = 0;
  let done = 0;
  for (let step = 1; step <= DAY_STEPS; step += 1) {
    for (; done < (CHANGES * step) / DAY_STEPS; done += 1) await change(rig, done);
    await rig.pass(STEP);
    waitingMax = Math.max(waitingMax, (await queue(rig)).waiting);
  }
  return waitingMax;
}

async function main(): Promise<void> {
  await using rig = await AlertRig.start();
  await rig.addNodes(...Array.from({ length: NODES }, (_, at) => `n${at}`));
  for (const channel of CHANNELS) await rig.addChannel(channel);
  await rig.route(...CHANNELS);
  await rig.look();
  const before = heapMb();
  rig.receiver.status = 0;
  let waitingMax = 0;
  const offline = await cpuSecondsOf(async () => {
    waitingMax = await day(rig);
  });
  const held = await queue(rig);
  say(`a day without network, ${NODES} nodes, ${CHANGES} changes, ${CHANNELS.length} channels:`);
  say(`  ${held.messages} messages, ${waitingMax} waiting at most, ${held.tableMb.toFixed(1)} MB`);
  say(`  ${offline.toFixed(0)} s of a processor, heap +${(heapMb() - before).toFixed(0)} MB`);
  rig.receiver.status = 200;
  const back = await cpuSecondsOf(async () => {
    for (let minute = 0; minute < 16; minute += 1) await rig.pass(MINUTE);
  });
  const { waiting } = await queue(rig);
  const sizes = rig.receiver.messages.map(({ incidents, leftOut }) => incidents.length + leftOut);
  const bytes = Math.max(...rig.receiver.messages.map((one) => JSON.stringify(one).length));
  say(`the network is back: ${sizes.length} messages, of ${sizes.join(', ')} incidents,`);
  say(
    `  ${Math.round(bytes / 1e3)} kB at most, ${back.toFixed(1)} s of a processor; ${waiting} wait still`,
  );
}

function say(line: string): void {
  console.info(line);
}

await main();
process.exit(0);

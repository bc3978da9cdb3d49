import { setTimeout as sleep } from 'node:timers/promises';
import { type Site, WAIT } from './site';

const LIMIT = 'systemctl set-property --runtime opsbro-agent CPUQuota';
const CPU_MAX = '/sys/fs/cgroup/system.slice/opsbro-agent.service/cpu.max';
const PERIOD_MICROSECONDS = 100_000;
/** The agent reports every 10 seconds, and its node is down after 30 without a report. */
const SILENCE_MS_MAX = 15_000;

/**
 * Limits the agent's CPU time so that collectors time out while it still reports, until `isDone`.
 * The speed of emulation varies, so the quota follows those two effects.
 * @param idleShare the share of a CPU that the idle agent needs
 */
export async function starveUntil(site: Site, idleShare: number, isDone: () => boolean) {
  const deadline = Date.now() + 2 * WAIT.timeout;
  let share = idleShare * 1.2;
  let isSilent = false;
  await site.guest.sh(`${LIMIT}=100%`);
  while (!isDone() && Date.now() < deadline) {
    // A silent agent has a backlog, which a slightly higher quota would not clear in time.
    const quota = isSilent ? 'max' : Math.round(share * PERIOD_MICROSECONDS);
    await site.guest.sh(`echo ${quota} ${PERIOD_MICROSECONDS} >${CPU_MAX}`);
    await sleep(4_000);
    const [{ lastReportMs }] = (await site.call('nodes.list', {})).rows;
    const checks = await site.call('checks.onNode', { nodeId: 'guest' });
    const isStarved = checks.some(({ output }) => output.includes('these collectors time out'));
    isSilent = Date.now() - lastReportMs > SILENCE_MS_MAX;
    if (isSilent) share *= 1.05;
    else if (!isStarved) share *= 0.99;
  }
  const problems = await site.problems();
  await site.guest.sh(`${LIMIT}=; echo max >${CPU_MAX} || :`);
  return problems;
}

import { runAgentFullDisk } from './agent-full-disk';
import { runAgentPowerCuts } from './agent-power-cuts';
import { lacksFakeTime, runClockJumps } from './clock-jumps';
import type { Goal } from './goal';
import { runGossipStorm } from './gossip-storm';
import { runHostilePackets } from './hostile-packets';
import { runKills } from './kills';
import { lacksLoopDisk } from './loop-disk';
import { runLinkRaces } from './rules/link-races';
import { runServerFullDisk } from './server-full-disk';
import { runServerPowerCuts } from './server-power-cuts';
import { runStoppedServer } from './stopped-server';
import { lacksSwitch } from './support/switch';
import { lacksTmpfs } from './tmpfs';

/** The scenarios that also have a short run in the test suite. */
export const SHORT_GOALS = {
  'process-kills': {
    summary: 'kill -9 of the server and of agents under load',
    lacks: () => undefined,
    run: (options, numberOf) =>
      runKills({
        ...options,
        kills: numberOf('kills', 1_000),
        processes: numberOf('processes', 10),
        agentsPerProcess: numberOf('agents', 5),
        series: numberOf('series', 100),
      }),
  },
  'server-power-loss': {
    summary: "power cuts under the server's database; with --postgres 1 under a PostgreSQL",
    own: 'mounts',
    lacks: lacksLoopDisk,
    run: (options, numberOf) =>
      runServerPowerCuts({
        ...options,
        onPostgres: numberOf('postgres', 0) === 1,
        cuts: numberOf('cuts', 200),
        lifeMsMin: 300,
        lifeMsMax: numberOf('life', 40) * 1_000,
        processes: numberOf('processes', 4),
        agentsPerProcess: numberOf('agents', 5),
        series: numberOf('series', 50),
      }),
  },
  'agent-power-loss': {
    summary: 'power cuts under the outbox of agents whose server is away',
    own: 'mounts',
    lacks: lacksLoopDisk,
    run: (options, numberOf) =>
      runAgentPowerCuts({
        ...options,
        cuts: numberOf('cuts', 200),
        lifeMsMin: 300,
        lifeMsMax: numberOf('life', 40) * 1_000,
        agents: numberOf('agents', 5),
      }),
  },
  'server-disk-full': {
    summary: 'a full disk under the database',
    own: 'mounts',
    lacks: lacksTmpfs,
    run: (options, numberOf) =>
      runServerFullDisk({
        ...options,
        holdMs: numberOf('hold', 300) * 1_000,
        processes: numberOf('processes', 2),
        agentsPerProcess: numberOf('agents', 5),
        series: numberOf('series', 50),
      }),
  },
  'agent-disk-full': {
    summary: 'a full disk under the outbox, then without a server too',
    own: 'mounts',
    lacks: lacksTmpfs,
    run: (options, numberOf) =>
      runAgentFullDisk({
        ...options,
        holdMs: numberOf('hold', 300) * 1_000,
        processes: numberOf('processes', 2),
        agentsPerProcess: numberOf('agents', 5),
        series: numberOf('series', 50),
      }),
  },
  'server-pause': {
    summary: 'a server that is stopped under load and goes on',
    lacks: () => undefined,
    run: (options, numberOf) =>
      runStoppedServer({
        ...options,
        rounds: numberOf('rounds', 20),
        stoppedMs: numberOf('hold', 60) * 1_000,
        processes: numberOf('processes', 10),
        agentsPerProcess: numberOf('agents', 5),
        series: numberOf('series', 100),
      }),
  },
  'agent-clock-jumps': clocks('agents'),
  'server-clock-jumps': clocks('server'),
  'gossip-fuzzing': {
    summary: 'hostile bytes to the decoders and the ports of gossip',
    lacks: () => undefined,
    run: (options, numberOf) =>
      runHostilePackets({
        ...options,
        inputs: numberOf('inputs', 10_000_000),
        streams: numberOf('streams', Math.ceil(numberOf('inputs', 10_000_000) / 10)),
        junkPerSecond: numberOf('rate', 20_000),
        holdMs: numberOf('hold', 50) * 1_000,
      }),
  },
  'gossip-packet-loss': {
    summary: 'agents on a bad network, some of them stopped and killed',
    lacks: lacksSwitch,
    run: (options, numberOf) =>
      runGossipStorm({
        ...options,
        agents: numberOf('agents', 100),
        stormMs: numberOf('hold', 1_800) * 1_000,
        weather: { loss: 0.3, delayMs: 50, jitterMs: 50, duplicate: 0.05 },
      }),
  },
  'link-races': {
    summary: 'a user swaps directories, links and pipes under the hands of root',
    lacks: () => (process.getuid?.() === 0 ? undefined : 'needs root to be two users'),
    run: (options, numberOf) => runLinkRaces({ ...options, holdMs: numberOf('hold', 60) * 1_000 }),
  },
} satisfies Record<string, Goal>;

function clocks(victim: 'agents' | 'server'): Goal {
  return {
    summary: `the wall clock of the ${victim} jumps`,
    lacks: lacksFakeTime,
    run: (options, numberOf) =>
      runClockJumps({
        ...options,
        victim,
        holdMs: numberOf('hold', 10) * 1_000,
        stepsBack: numberOf('rounds', 6),
        agentsPerProcess: numberOf('agents', 5),
        series: numberOf('series', 20),
      }),
  };
}

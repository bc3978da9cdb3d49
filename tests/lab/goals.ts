import { runAgentFullDisk } from './agent-full-disk';
import { runAgentPowerCuts } from './agent-power-cuts';
import { lacksSites, runBadChanges } from './bad-changes';
import { lacksFakeTime, runClockJumps } from './clock-jumps';
import { runDatabaseDamage } from './database-damage';
import type { Finding, GoalOptions } from './goal';
import { runGossipStorm } from './gossip-storm';
import { runGuessing } from './guessing';
import { runHostileExpressions } from './hostile-expressions';
import { runHostilePackets } from './hostile-packets';
import { runKillSwitch } from './kill-switch';
import { runKills } from './kills';
import { runLiveUpdates } from './live-updates';
import { lacksLoopDisk } from './loop-disk';
import type { Namespace } from './own-namespace';
import { runPageTruth } from './page-truth';
import { runReplayedGossip } from './replayed-gossip';
import { lacksCutEdits, runCutEdits } from './rules/cut-edits';
import { runLinkRaces } from './rules/link-races';
import { runServerFullDisk } from './server-full-disk';
import { runServerPowerCuts } from './server-power-cuts';
import { runStoppedServer } from './stopped-server';
import { runStorm } from './storm';
import { lacksCuts } from './support/played-fleet';
import { lacksSwitch } from './support/switch';
import { lacksTmpfs } from './tmpfs';

export interface Goal {
  readonly summary: string;
  /** The private namespace that the scenario needs, because it modifies it. */
  readonly own?: Namespace;
  /** Why it cannot run here. */
  lacks(): string | undefined;
  /** @param numberOf returns a numeric command-line option or the given default */
  run(
    options: GoalOptions,
    numberOf: (name: string, otherwise: number) => number,
  ): Promise<Finding[]>;
}

/** Former scenario names, which remain valid. */
export const ALIASES: Readonly<Record<string, string>> = {
  c3: 'kill-switch',
  c6: 'interrupted-edits',
  c7: 'link-races',
  d1: 'process-kills',
  'd2-server': 'server-power-loss',
  'd2-agent': 'agent-power-loss',
  'd4-server': 'server-disk-full',
  'd4-agent': 'agent-disk-full',
  'd6-database': 'database-corruption',
  d7: 'server-pause',
  'd7-storm': 'reconnect-storm',
  'd8-agents': 'agent-clock-jumps',
  'd8-server': 'server-clock-jumps',
  'd10-live': 'two-servers',
  g7: 'gossip-fuzzing',
  g9: 'gossip-replay',
  gossip: 'gossip-packet-loss',
  truth: 'node-status',
  push: 'rollback',
  s5: 'password-guessing',
  s7: 'expression-fuzzing',
};

/** The scenarios of docs/reliability.md. */
export const GOALS: Readonly<Record<string, Goal>> = {
  'kill-switch': {
    summary: 'a fleet is paused while it enforces, a tenth of it cut off from the server',
    lacks: () => undefined,
    run: (options, numberOf) =>
      runKillSwitch({
        ...options,
        agents: numberOf('agents', 200),
        processes: numberOf('processes', 4),
        rounds: numberOf('rounds', 5),
      }),
  },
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
  'database-corruption': {
    summary: 'bits of the files of a database flip, and files are cut off',
    lacks: () => undefined,
    run: (options, numberOf) => {
      return runDatabaseDamage({ ...options, damages: numberOf('rounds', 200) });
    },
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
  'reconnect-storm': {
    summary: 'a fleet that loses its server and comes back',
    lacks: () => undefined,
    run: (options, numberOf) =>
      runStorm({
        ...options,
        processes: numberOf('processes', 5),
        agentsPerProcess: numberOf('agents', 400),
        awayMs: numberOf('hold', 30) * 1_000,
      }),
  },
  'agent-clock-jumps': clocks('agents'),
  'server-clock-jumps': clocks('server'),
  'two-servers': {
    summary: 'pages of two servers on one PostgreSQL, and a machine that is there twice',
    lacks: () => undefined,
    run: (options, numberOf) => runLiveUpdates({ ...options, rounds: numberOf('rounds', 100) }),
  },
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
  'gossip-replay': {
    summary: 'all that members said to one another is sent again',
    lacks: () => undefined,
    run: (options, numberOf) =>
      runReplayedGossip({
        ...options,
        recordMs: numberOf('hold', 600) * 1_000,
        pauseMs: numberOf('life', 30) * 1_000,
        members: numberOf('agents', 6),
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
  'node-status': {
    summary: 'the page of a fleet whose agents are killed, stopped and cut off',
    own: 'network',
    lacks: lacksCuts,
    run: (options, numberOf) =>
      runPageTruth({
        ...options,
        agents: numberOf('agents', 25),
        troubleMs: numberOf('hold', 600) * 1_000,
      }),
  },
  rollback: {
    summary: 'bad changes to packs, pushed to the demo fleet',
    own: 'mounts',
    lacks: lacksSites,
    run: (options, numberOf) => runBadChanges({ ...options, agents: numberOf('agents', 25) }),
  },
  'password-guessing': {
    summary: 'passwords are guessed from one address and from many',
    lacks: () => undefined,
    run: (options, numberOf) =>
      runGuessing({
        ...options,
        tries: numberOf('tries', 20_000),
        addresses: numberOf('addresses', 500),
      }),
  },
  'interrupted-edits': {
    summary: 'a kill and a power cut at each system call of an edit',
    own: 'mounts',
    lacks: lacksCutEdits,
    run: (options, numberOf) => runCutEdits({ ...options, kills: numberOf('kills', 10_000) }),
  },
  'link-races': {
    summary: 'a user swaps directories, links and pipes under the hands of root',
    lacks: () => (process.getuid?.() === 0 ? undefined : 'needs root to be two users'),
    run: (options, numberOf) => runLinkRaces({ ...options, holdMs: numberOf('hold', 60) * 1_000 }),
  },
  'expression-fuzzing': {
    summary: 'expressions that want out, or want a machine busy',
    lacks: () => undefined,
    run: (options, numberOf) =>
      runHostileExpressions({ ...options, inputs: numberOf('inputs', 10_000_000) }),
  },
};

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

import { lacksSites, runBadChanges } from './bad-changes';
import { runDatabaseDamage } from './database-damage';
import type { Goal } from './goal';
import { runGuessing } from './guessing';
import { runHostileExpressions } from './hostile-expressions';
import { runKillSwitch } from './kill-switch';
import { runLiveUpdates } from './live-updates';
import { runPageTruth } from './page-truth';
import { runReplayedGossip } from './replayed-gossip';
import { lacksCutEdits, runCutEdits } from './rules/cut-edits';
import { SHORT_GOALS } from './short-goals';
import { runStorm } from './storm';
import { lacksCuts } from './support/played-fleet';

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
  ...SHORT_GOALS,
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
  'database-corruption': {
    summary: 'bits of the files of a database flip, and files are cut off',
    lacks: () => undefined,
    run: (options, numberOf) => {
      return runDatabaseDamage({ ...options, damages: numberOf('rounds', 200) });
    },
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
  'two-servers': {
    summary: 'pages of two servers on one PostgreSQL, and a machine that is there twice',
    lacks: () => undefined,
    run: (options, numberOf) => runLiveUpdates({ ...options, rounds: numberOf('rounds', 100) }),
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
  'expression-fuzzing': {
    summary: 'expressions that want out, or want a machine busy',
    lacks: () => undefined,
    run: (options, numberOf) =>
      runHostileExpressions({ ...options, inputs: numberOf('inputs', 10_000_000) }),
  },
};

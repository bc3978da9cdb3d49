/**
 * @typedef {Pick<ReturnType<typeof import('./demo-agent.mjs').startDemoAgent>,
 *   'name' | 'nodeId' | 'kill' | 'pause' | 'resume' | 'start' | 'leave' | 'cut' | 'mend' | 'strain'
 *   | 'setOrderFailure'>} Victim
 */

/**
 * @typedef {object} Incident
 * @property {string} name
 * @property {string} title the label of the action
 * @property {string} words the description that follows the agent's name
 * @property {string} [subject] replaces the agent's name
 * @property {number} endsMs
 * @property {(agent: Victim) => void | Promise<void>} begin
 * @property {(agent: Victim) => void} end
 */

/**
 * The recurring demo incidents, applied to each agent in turn.
 * @type {readonly Incident[]}
 */
export const INCIDENTS = [
  {
    name: 'kill',
    title: 'Kill an agent',
    words: 'was killed and will restart',
    endsMs: 25_000,
    begin: (agent) => agent.kill(),
    end: (agent) => agent.start(),
  },
  {
    name: 'pause',
    title: 'Freeze an agent',
    words: 'is temporarily frozen',
    endsMs: 20_000,
    begin: (agent) => agent.pause(),
    end: (agent) => agent.resume(),
  },
  {
    name: 'cut',
    title: 'Disconnect an agent from the server',
    words: 'is disconnected from the server but can reach its peers',
    endsMs: 50_000,
    begin: (agent) => agent.cut(),
    end: (agent) => agent.mend(),
  },
  {
    name: 'load',
    title: 'Generate CPU load',
    subject: 'this host',
    words: 'is under CPU load, which affects all demo agents',
    endsMs: 40_000,
    begin: (agent) => agent.strain(40_000),
    end: () => {},
  },
  {
    name: 'leave',
    title: 'Remove an agent from the cluster',
    words: 'left the cluster and will rejoin',
    endsMs: 30_000,
    begin: (agent) => agent.leave(),
    end: (agent) => agent.start(),
  },
];

/**
 * Replaces the shop's incident of this name where the shop is not deployed.
 * @type {Incident}
 */
export const ORDER_INCIDENT = {
  name: 'check',
  title: 'Fail a check',
  words: 'has a failing order check',
  endsMs: 40_000,
  begin: (agent) => agent.setOrderFailure(true),
  end: (agent) => agent.setOrderFailure(false),
};

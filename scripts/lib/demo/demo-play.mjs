import { INCIDENTS, ORDER_INCIDENT } from './demo-incidents.mjs';

/** The interval between incidents. */
export const INCIDENT_MS = 60_000;

/** @typedef {import('./demo-incidents.mjs').Victim} Victim */
/** @typedef {{ nodeId: string | null, name: string, words: string, link?: { path: string, label: string } }} Happening */

/**
 * @typedef {object} Seams
 * @property {(words: string) => void} log prints a line to the terminal
 * @property {(delayMs: number, act: () => void) => () => void} after
 * @property {(told: { isPlaying: boolean, happening: Happening[] }) => void} show publishes the status
 */

/** Causes an agent's failure on request, and every minute while automatic failures are on. */
export class DemoPlay {
  #agents;
  #seams;
  /** @type {Set<() => void>} */
  #cancels = new Set();
  /** @type {Map<Victim, Happening>} */
  #happening = new Map();
  #isPlaying = false;
  #round = 0;
  #turn = 0;

  /** @param {readonly Victim[]} agents @param {Seams} seams */
  constructor(agents, seams) {
    this.#agents = agents;
    this.#seams = seams;
    this.#show();
    this.#later(INCIDENT_MS / 2, () => this.#next());
  }

  /** @param {string} name */
  cause(name) {
    const incident = [...INCIDENTS, ORDER_INCIDENT].find((one) => one.name === name);
    if (incident !== undefined) this.#happen(incident);
  }

  /** Ongoing incidents still finish. @param {boolean} isWanted enables automatic incidents */
  play(isWanted) {
    if (isWanted === this.#isPlaying) return;
    this.#isPlaying = isWanted;
    const { log } = this.#seams;
    log(isWanted ? 'Automatic failures are on' : 'Automatic failures are off');
    this.#show();
  }

  /** Leaves ongoing incidents unchanged. */
  stop() {
    for (const cancel of this.#cancels) cancel();
    this.#cancels.clear();
  }

  #next() {
    this.#later(INCIDENT_MS, () => this.#next());
    const incident = INCIDENTS[this.#round % INCIDENTS.length];
    if (!this.#isPlaying || incident === undefined) return;
    this.#round += 1;
    this.#happen(incident);
  }

  /** @param {import('./demo-incidents.mjs').Incident} incident */
  #happen({ subject, words, endsMs, begin, end }) {
    const agent = this.#nextAgent();
    if (agent === undefined) return;
    const { log } = this.#seams;
    const name = subject ?? agent.name;
    this.#happening.set(agent, {
      nodeId: subject === undefined ? agent.nodeId : null,
      name,
      words,
    });
    log(`${name} ${words}`);
    this.#show();
    Promise.resolve(begin(agent)).catch((error) => {
      log(`Failed to simulate an incident on ${name}: ${/** @type {Error} */ (error).message}`);
    });
    this.#later(endsMs, () => {
      end(agent);
      this.#happening.delete(agent);
      this.#show();
    });
  }

  /** The next agent without an ongoing incident. */
  #nextAgent() {
    const agents = this.#agents;
    // Each round starts one agent later, so that an agent does not always get the same incident.
    const first = (this.#turn + Math.floor(this.#turn / agents.length)) % agents.length;
    this.#turn += 1;
    const inTurn = [...agents.slice(first), ...agents.slice(0, first)];
    return inTurn.find((agent) => !this.#happening.has(agent));
  }

  /** @param {number} delayMs @param {() => void} act */
  #later(delayMs, act) {
    const cancel = this.#seams.after(delayMs, () => {
      this.#cancels.delete(cancel);
      act();
    });
    this.#cancels.add(cancel);
  }

  #show() {
    this.#seams.show({ isPlaying: this.#isPlaying, happening: [...this.#happening.values()] });
  }
}

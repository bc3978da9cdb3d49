import { existsSync, renameSync, rmSync } from 'node:fs';
import { SiteRig } from '../pass/site-rig';

/**
 * A host whose "kernel" is a file. Its firewall command loads `/etc/firewall` into it, and a loaded
 * text with the word `cut` blocks new connections.
 */
export class LockoutRig extends SiteRig {
  readonly loadFirewall = [this.machine.at('/bin/load-firewall')];
  /** Those of undos. */
  readonly events = [];
  readonly statusEvents = [];
  isServerUp = true;
  /** An open session can outlive a firewall change. */
  keepsSession = false;
  fleetPause: string | undefined;
  probes = 0;
  crashes = 0;
  onEvents: (() => void) | undefined;

  constructor() {
    super();
    const script = `#!/bin/sh
cd ${this.machine.root}
snapshot() { if [ -e "crash-$1" ]; then rm "crash-$1"; mkdir crashed; cp -a data etc kernel crashed; fi; }
snapshot before
text=$(cat etc/firewall) && printf %s "$text" >kernel; code=$?
snapshot after
exit $code
`;
    this.machine.put('/bin/load-firewall', script, 0o755);
    this.machine.put('/kernel', 'open');
    this.open = this.#start();
  }

  get kernel() {
    return this.machine.text('/kernel');
  }

  /** The service reads `/etc/a`, which can also cut the host off, as a VPN's file would. */
  get isCut() {
    return `${this.kernel} ${this.machine.text('/loaded')}`.includes('cut');
  }

  get canConnect() {
    return this.isServerUp && !this.isCut;
  }

  firewall(text: string, more = {}) {
    return { firewall: { text, command: this.loadFirewall, ...more } };
  }

  /** Replaces the agent. Its clock continues. */
  async restartAgent(betweenRuns = () => {}) {
    await this.open.compliance.stop();
    await this.open.generators.stop();
    betweenRuns();
    this.open = this.#start();
    this.loadPack();
  }

  /** The agent will crash when its firewall command next begins or ends. `wait` restarts it. */
  crashInCommand(moment: 'before' | 'after') {
    this.machine.put(`/crash-${moment}`, '');
  }

  /** The kernel loses its state, and loads the firewall's file if there is one. */
  reboot() {
    return this.restartAgent(() =>
      this.machine.put('/kernel', this.machine.text('/etc/firewall') ?? 'open'),
    );
  }

  /** Lets passes, probes and undos run. */
  async wait(seconds = 5) {
    for (let left = seconds; left > 0; left -= 5) {
      await this.clock.advance(5_000);
      do await this.open.passes.settled();
      while (await new Promise((resolve) => setImmediate(() => resolve(this.open.passes.isBusy))));
      if (existsSync(this.machine.at('/crashed'))) await this.restartAgent(() => this.#rewind());
    }
  }

  /** Discards what the agent did after its crash. */
  #rewind() {
    for (const name of ['/data', '/etc', '/kernel']) {
      rmSync(this.machine.at(name), { recursive: true });
      renameSync(this.machine.at(`/crashed${name}`), this.machine.at(name));
    }
    rmSync(this.machine.at('/crashed'), { recursive: true });
    this.crashes++;
  }

  #start() {
    const fleet = {
      ready: Promise.resolve(),
      pause: () => this.fleetPause,
      waiver: () => undefined,
      onChange: () => undefined,
    };
    return this.start(fleet, {
      onEvents: (events) => {
        this.events.push(...events);
        this.onEvents?.();
      },
      onRun: (_report, events) => this.statusEvents.push(...events),
      server: {
        route: () => (this.isServerUp && (!this.isCut || this.keepsSession) ? 'direct' : undefined),
        probe: async () => {
          this.probes++;
          return this.canConnect ? undefined : 'connect ETIMEDOUT';
        },
      },
      network: {
        read: async () => ({ values: { 'nft inet filter': this.kernel }, unread: [] }),
        restore: async (previous) => {
          this.machine.put('/kernel', previous['nft inet filter']);
          return new Map();
        },
      },
    });
  }
}

import { ComplianceRig, ruleFile } from '../compliance-rig';

/** A rule that writes `/etc/NAME`. */
export const write = (name: string, content: string, more = {}) => ({
  name,
  'file-content': { file: `/etc/${name}`, content },
  ...more,
});

/** A host with a service that loads `/etc/a` and `/etc/b`, and rejects the word `bad` in them. */
export class SiteRig extends ComplianceRig {
  readonly systemctl = this.machine.at('/bin/systemctl');
  readonly reload = [this.systemctl, 'reload', 'web'];
  readonly restart = [this.systemctl, 'restart', 'web'];
  pack;

  constructor() {
    super();
    const script = `#!/bin/sh
cd ${this.machine.root}
read a <etc/a; read b <etc/b
echo "$1 $a $b" >>calls
case "$a $b" in *bad*) echo "invalid: $a $b" >&2; exit 1 ;; esac
test ! -e broken && echo "$a $b" >loaded
`;
    this.machine.put('/bin/systemctl', script, 0o755);
    for (const name of ['a', 'b']) this.machine.put(`/etc/${name}`, 'old');
  }

  /** A generator writes `text` to `/etc/NAME`. A rule file may be given as its list of rules. */
  deploy({ rules = {}, generators = {}, parameters = [] }) {
    const file = (name, document) => ruleFile(name, JSON.stringify({ summary: 'x', ...document }));
    const generated = Object.entries(generators);
    this.pack = {
      name: 'test',
      parameters,
      templates: generated.map(([name, { text }]) => ({ name, text: () => text })),
      files: {
        compliance: Object.entries(rules).map(([name, given]) =>
          file(name, { mode: 'enforce', ...(Array.isArray(given) ? { rules: given } : given) }),
        ),
        generators: generated.map(([name, { text: _text, ...rest }]) =>
          file(name, { path: `/etc/${name}`, template: name, ...rest }),
        ),
      },
    };
    this.loadPack();
  }

  loadPack() {
    this.open.compliance.load([this.pack]);
    this.open.generators.load([this.pack]);
  }

  /** Lets scheduled passes run. */
  async wait(seconds = 5, tickSeconds = 5) {
    for (let left = seconds; left > 0; left -= tickSeconds) {
      await this.clock.advance(tickSeconds * 1_000);
      await this.open.passes.settled();
    }
  }

  /** The service's calls since the last time, each with the files that it saw. */
  calls() {
    const lines = (this.machine.text('/calls') ?? '').split('\n').filter(Boolean);
    this.machine.put('/calls', '');
    return lines;
  }

  files(...names: string[]) {
    return names.map((name) => this.machine.text(`/etc/${name}`));
  }

  outstanding() {
    const steps = this.open.outstanding();
    return Object.fromEntries(steps.map(({ rule, code, reason }) => [rule, `${code}: ${reason}`]));
  }
}

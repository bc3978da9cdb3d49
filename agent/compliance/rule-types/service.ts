import { z } from 'zod';
import type { Difference } from '@/common/compliance/compliance';
import { valueClaims } from '../definitions/claims';
import {
  COMPLIANT,
  deferredFinding,
  defineRuleType,
  type Finding,
  joinFindings,
  manualFinding,
} from '../definitions/define-rule-type';
import { serviceName, yesOrNo } from '../definitions/parameter-schemas';
import { isBusActivated } from '../inspection/bus-activation';
import type { MachineView } from '../inspection/machine-view';
import type { ServiceFacts, ServiceVerb } from '../inspection/service-managers';
import type { Change } from '../planning/change';

const COMMAND_MS = 90_000;

/** A start is not reverted: the service may have been down by accident, and be in use now. */
const REVERTED_BY: Partial<Record<ServiceVerb, ServiceVerb>> = { stop: 'start', disable: 'enable' };

const UNDONE_BY: Partial<Record<ServiceVerb, ServiceVerb>> = { start: 'stop', enable: 'disable' };

export const service = defineRuleType({
  name: 'service',
  summary: 'Manages a systemd, OpenRC, System V or Windows service.',
  proof:
    'The service manager reports the given state. Under systemd, a stopped or disabled service cannot be started by a socket, timer or path unit, by an Accept=yes socket of the same name, or through its BusName. While systemd is restarting or stopping the service, the rule waits up to 10 seconds for the result. Compliance does not prove that a running service responds, or that a dependent unit cannot start a stopped one.',
  supportsWindows: true,
  parameters: z.strictObject({
    service: serviceName.describe('Service name. The .service suffix is optional.'),
    running: yesOrNo.optional().describe('Whether it should run now.'),
    enabled: yesOrNo.optional().describe('Whether it should start at boot.'),
  }),
  manages: ({ service: name, running, enabled }) =>
    valueClaims(`service ${name.replace(/\.service$/, '')}`, {
      status: running,
      'startup mode': enabled,
    }),
  async inspect({ service: name, running, enabled }, machine) {
    const facts = await machine.service(name);
    const isWanted = running === true || enabled === true;
    if (isWanted && facts?.isThere !== true) {
      const found = facts === undefined ? 'no supported service manager' : 'no such service';
      const difference = { what: `service ${name}`, expected: 'a service', found };
      return manualFinding([difference], 'add a package rule to install it');
    }
    if (facts === undefined) return COMPLIANT;
    const onDemand = await activationFinding(name, { running, enabled }, facts, machine);
    // A missing service counts as stopped and disabled.
    if (!facts.isThere) return onDemand;
    const isFixed = facts.startedBy !== undefined;
    return joinFindings([
      findingOf(name, { running, enabled: isFixed ? undefined : enabled }, facts),
      staticFinding(name, isFixed ? enabled : undefined, facts),
      invalidFinding(name, isWanted, facts),
      enabled === false ? runlevelFinding(name, facts) : COMPLIANT,
      onDemand,
    ]);
  },
});

function invalidFinding(name: string, isWanted: boolean, { isInvalid }: ServiceFacts): Finding {
  const difference = { what: `unit of service ${name}`, expected: 'loaded', found: 'invalid' };
  return manualFinding(
    isWanted && isInvalid ? [difference] : [],
    `systemd cannot start it; see "systemctl status ${name}"`,
  );
}

/** Only reported, because the host may need such a service to boot. */
function runlevelFinding(name: string, { earlyRunlevel: level }: ServiceFacts): Finding {
  const what = `startup mode of service ${name}`;
  return deferredFinding(
    level === undefined ? [] : [{ what, expected: 'disabled', found: `in the runlevel ${level}` }],
    `if nothing needs the service, run "rc-update delete ${name} ${level}"`,
  );
}

async function activationFinding(
  name: string,
  wanted: { running: boolean | undefined; enabled: boolean | undefined },
  facts: ServiceFacts,
  machine: MachineView,
): Promise<Finding> {
  if (wanted.running !== false && wanted.enabled !== false) return COMPLIANT;
  return joinFindings([
    await triggerFinding(name, wanted, facts, machine),
    await busFinding(name, facts, machine),
  ]);
}

/** Triggers are only reported: stopping ssh.socket would lock everyone out. */
async function triggerFinding(
  name: string,
  { running, enabled }: { running: boolean | undefined; enabled: boolean | undefined },
  own: ServiceFacts,
  machine: MachineView,
): Promise<Finding> {
  const real = own.realName === undefined ? own : await machine.service(own.realName);
  const triggers = new Set(
    [own.triggers, own.instanceSocket, real?.instanceSocket].flatMap((units) => units ?? []),
  );
  const differences: Difference[] = [];
  const rules: string[] = [];
  for (const trigger of triggers) {
    const facts = await machine.service(trigger);
    const states = [
      { key: 'running', found: 'active', isWrong: running === false && facts?.isRunning },
      { key: 'enabled', found: 'enabled', isWrong: enabled === false && startsAtBoot(facts) },
    ].filter(({ isWrong }) => isWrong);
    if (states.length === 0) continue;
    differences.push({
      what: `${trigger}, which starts service ${name}`,
      expected: states.map(({ found }) => `not ${found}`).join(' and '),
      found: states.map(({ found }) => found).join(' and '),
    });
    const keys = states.map(({ key }) => `${key}: false`).join(', ');
    rules.push(`"service: {service: ${trigger}, ${keys}}"`);
  }
  return deferredFinding(differences, `if nothing needs the service, add ${rules.join(' and ')}`);
}

async function busFinding(
  name: string,
  facts: ServiceFacts,
  { files }: MachineView,
): Promise<Finding> {
  if (!(await isBusActivated(facts, files))) return COMPLIANT;
  const what = `D-Bus activation of service ${name}`;
  return deferredFinding(
    [{ what, expected: 'none', found: `on request for ${facts.bus?.name}` }],
    `if nothing needs the service, run "systemctl mask ${facts.realName ?? name}"`,
  );
}

function startsAtBoot(facts: ServiceFacts | undefined): boolean {
  return facts?.startedBy === undefined ? facts?.isEnabled === true : facts.startedBy !== '';
}

/** A static or generated unit counts as disabled unless another unit starts it. */
function staticFinding(
  name: string,
  enabled: boolean | undefined,
  { startedBy, starts, isEnabled }: ServiceFacts,
) {
  if (enabled && !isEnabled) {
    const what = `startup mode of service ${name}`;
    return manualFinding(
      [{ what, expected: 'enabled', found: 'not started by any unit' }],
      'a generated unit cannot be enabled; edit the file that it is generated from',
    );
  }
  const difference = {
    what: `startup mode of service ${name}`,
    expected: 'disabled',
    found: `started by ${startedBy}`,
  };
  return manualFinding(
    enabled === false && startedBy !== '' ? [difference] : [],
    `a ${starts} unit cannot be disabled; use systemctl mask`,
  );
}

function findingOf(
  name: string,
  { running, enabled }: { running: boolean | undefined; enabled: boolean | undefined },
  facts: ServiceFacts,
) {
  const differences: Difference[] = [];
  const changes: Change[] = [];
  const change = (verb: ServiceVerb, difference: Difference) => {
    differences.push(difference);
    changes.push(...commandsOf(verb, name, facts));
  };
  if (startupDiffers(enabled, facts)) {
    const expected = enabled ? 'enabled' : 'disabled';
    const what = `startup mode of service ${name}`;
    change(enabled ? 'enable' : 'disable', { what, expected, found: facts.starts });
  }
  if (stateDiffers(running, facts)) {
    const expected = running ? 'active' : 'inactive';
    const what = `state of service ${name}`;
    change(running ? 'start' : 'stop', { what, expected, found: facts.runs });
  }
  return { differences, changes };
}

function commandsOf(verb: ServiceVerb, name: string, facts: ServiceFacts): Change[] {
  // systemctl refuses to enable an alias, and disabling a unit removes its aliases.
  const unit = facts.realName ?? name;
  const interrupts = verb === 'stop';
  const object = `service ${name}`;
  const opposite = REVERTED_BY[verb];
  const isRuntime = verb === 'disable' && facts.starts === 'enabled-runtime';
  const back = !isRuntime && opposite && facts.manager.commands(opposite, unit).at(-1);
  const undoing = UNDONE_BY[verb];
  const lockoutBack = undoing && facts.manager.commands(undoing, unit).at(-1);
  const probe = { is: interrupts ? 'running' : 'enabled', name: unit } as const;
  const command = { is: 'command', object, timeoutMs: COMMAND_MS, interrupts } as const;
  return facts.manager.commands(verb, unit).map((words) => ({
    ...command,
    words: isRuntime ? words.toSpliced(2, 0, '--runtime') : words,
    ...(back && { back, probe }),
    ...(lockoutBack && { lockoutBack }),
  }));
}

function startupDiffers(enabled: boolean | undefined, facts: ServiceFacts): boolean {
  return enabled === !facts.isEnabled || (enabled === false && facts.isPartlyEnabled === true);
}

function stateDiffers(running: boolean | undefined, facts: ServiceFacts): boolean {
  const isInTransition = facts.isRestarting === true || facts.runs === 'deactivating';
  return running !== undefined && (running !== facts.isRunning || isInTransition);
}

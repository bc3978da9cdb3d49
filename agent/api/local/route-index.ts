export interface RouteEntry {
  readonly method: string;
  /** `:name` stands for a parameter. */
  readonly uri: string;
  readonly doc: string;
}

/** The first match documents a call. Patterns are tested against `METHOD /path`. */
const DOCS: readonly (readonly [RegExp, string])[] = [
  [/ \/api$/, 'List all calls.'],
  [/\/propagate\//, "Publish this node's global and zone packs."],
  [/\/modules$/, 'Read the state and counters of the optional modules.'],
  [/\/raft\/bootstrap$/, 'Create the Raft cluster. Body: {"voters": [NODE, …]}.'],
  [/\/raft\/recover$/, 'Make this node the only voter after losing the majority.'],
  [/\/raft\/voters\//, 'Add (PUT) or remove (DELETE) a voter.'],
  [/\/raft(?:\/state)?$/, 'Read the Raft leader, voters and locks.'],
  [/\/locks$/, 'Acquire, renew or release a lock.'],
  [/\/configuration$/, 'Read the settings in effect.'],
  [/\/configuration\/update$/, 'Write settings from JSON to the configuration file.'],
  [/\/pack-sync\/publish$/, 'Sign and distribute a pack.'],
  [/\/pack-sync\/fetch\//, "Copy a node's local packs."],
  [/\/dns$/, 'List DNS names and their healthy addresses.'],
  [/\/http-sd$/, 'List Prometheus targets. Query: group, role, zone, port, health.'],
  [/\/v1\/exec\//, 'Pass a signed exec or log request to a node.'],
  [/ \/exec\//, 'Run a command on a group and return the run ID. Query: cmd, in base64.'],
  [/ \/exec-get\//, 'Read the results of a run.'],
  [/\/stop$/, 'Stop the agent.'],
  [/\/explain$/, 'Explain the current result, with intermediate values.'],
  [/\/history/, 'List recent state changes.'],
  [/\/docker/, 'Read container and image data from the docker collector.'],
  [/\/threads$/, 'List threads with their CPU time.'],
  [/\/log\/parts$/, 'List the agent components whose log can be followed.'],
  [/\/log\/problems$/, 'List recent warnings and errors.'],
  [/\/log\/follow$/, 'Poll for new log records at all levels. Query: part, cursor.'],
  [/ \/packs$/, 'List packs by level.'],
  [
    /\/(?:v1\/agent|agent\/(?:info|state|name|uuid))$/,
    'Read the identity and status of the agent.',
  ],
  [/\/settings$/, 'List settings with their values and sources.'],
  [/\/change-key$/, 'Rotate the node key.'],
  [/\/alerts$/, 'List, acknowledge or silence alerts.'],
  [/\/handlers$/, 'List event handlers and their status.'],
  [/^POST .*\/evaluator/, 'Evaluate an expression.'],
  [/\/evaluator/, 'List expression functions.'],
  [/\/run(?:\/:name)?$|\/launch$/, 'Run now and return the result.'],
  [/\/(?:result|heartbeat)$/, 'Submit the result of a passive check.'],
  [/^PUT .*\/(?:checks|roles|services)\//, 'Create or replace a local definition from JSON.'],
  [/^DELETE .*\/(?:checks|roles|services)\//, 'Delete a local definition.'],
  [/\/(?:checks|roles|services)/, 'Read the status of checks or roles (services).'],
  [/\/(?:agent|monitoring)\/state/, 'Read the status of all checks and roles of this node.'],
  [/\/collectors/, 'Read collector status and data.'],
  [/\/detectors/, 'List detectors or detected groups.'],
  [/^GET .*\/groups$/, 'List groups and their sources.'],
  [/\/groups\//, 'Add or remove a group until the next restart.'],
  [/\/plan/, 'Preview the changes that remediation would make.'],
  [/\/changes\/pause$/, 'Pause (PUT) or resume (DELETE) remediation.'],
  [/\/undo$/, 'Roll back a change.'],
  [/\/diff$/, 'Show an applied change.'],
  [/\/(?:compliance|generators)/, 'Read the status of rules or generators.'],
  [/\/kv-meta\//, 'List keys changed since a Unix time.'],
  [/\/kv(?:\/|$)/, 'Read, write or delete keys. Query: ttl, version.'],
  [/\/join/, 'Join the cluster of another agent.'],
  [/\/leave/, 'Leave the cluster, or remove a member with the master key.'],
  [/\/ping/, 'Probe a member.'],
  [/\/detect$/, 'Discover agents on the local network.'],
  [/\/(?:zones-keys|reload-key)/, 'Reload a zone key from disk.'],
  [/\/zones$/, 'List zones.'],
  [/\/zone$/, 'Change the zone until the next restart.'],
  [/\/events?(?:\/|$)/, 'Read (GET) or broadcast (POST) cluster events.'],
  [/\/(?:members|cluster|push-pull|query\/guess)/, 'Read cluster membership.'],
  [/^POST \/v1\/metrics$/, 'Write a sample.'],
  [/^GET \/metrics$/, 'Read current values in the Prometheus text format.'],
  [/\/api\/v1\//, 'Query local metrics with the Prometheus API.'],
  [/\/(?:v1\/metrics|list|_ui_list)/, 'List or read local metrics.'],
  [/\/(?:render|metrics?\/|functions|version|tags)/, 'Query local metrics with the Graphite API.'],
];

/** Lists the calls that a route table accepts. */
export function routeIndex(
  routes: readonly { readonly method: string; readonly path: RegExp }[],
): RouteEntry[] {
  return routes
    .flatMap(({ method, path }) =>
      templatesOf(path).map((uri) => ({
        method,
        uri,
        doc: DOCS.find(([pattern]) => pattern.test(`${method} ${uri}`))?.[1] ?? '',
      })),
    )
    .sort((left, right) => left.uri.localeCompare(right.uri, 'en'));
}

function templatesOf({ source }: RegExp): string[] {
  const plain = source
    .replace(/^\^|\$$/g, '')
    .replace(/(?:\[[^\]]+\]|\.|\\[dw])[+*]/g, ':name')
    .replace(/\{0,\d\}/g, '?')
    .replaceAll('\\', '')
    .replaceAll('(?:', '(')
    .replace(/\/\?$/, '');
  return [...new Set(expand(plain))];
}

/** Expands groups of alternatives, innermost first. */
function expand(pattern: string): string[] {
  const group = /\(([^()]*)\)(\??)/.exec(pattern);
  if (group === null) return [pattern];
  const [whole, inner = '', optional] = group;
  const choices = [...(optional === '' ? [] : ['']), ...inner.split('|')];
  return choices.flatMap((choice) => expand(pattern.replace(whole, choice)));
}

/** System variables that programs inherit from the host. */
const SYSTEM_VARIABLES =
  /^(PATH|HOME|USER|LOGNAME|SHELL|LANG|LANGUAGE|LC_\w+|TZ|TERM|NO_COLOR|TMPDIR|TEMP|TMP|SystemRoot|NODE_OPTIONS|NODE_USE_(ENV_PROXY|SYSTEM_CA)|NODE_EXTRA_CA_CERTS|SSL_CERT_(FILE|DIR)|(HTTPS?|NO|ALL)_PROXY|(https?|no|all)_proxy)$/;

/** The agent's variables; see agent/config/load-config.ts. Its directory and server are flags. */
const AGENT_VARIABLES =
  /^OPSBRO_(CONFIG|NAME|LOG_LEVEL|PACKS|OUTBOX_MAX_(BYTES|AGE)|COLLECTOR_\w+_(ENABLED|INTERVAL))$/;

/**
 * The launcher's environment without server-only variables. The agent is already privileged and
 * must not receive the database password.
 * @param {Partial<NodeJS.ProcessEnv>} environment
 * @returns {NodeJS.ProcessEnv}
 */
export function agentEnvironment(environment) {
  const passed = Object.entries(environment).filter(
    ([name]) => SYSTEM_VARIABLES.test(name) || AGENT_VARIABLES.test(name),
  );
  return { ...Object.fromEntries(passed), NODE_ENV: 'production' };
}

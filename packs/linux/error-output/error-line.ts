import { SERVICE_PROBE_AGENT } from '@/common/monitoring/service-probe';

/** Longer lines are rarely more informative, and a pattern's cost grows with the length. */
const LENGTH_MAX = 500;

/** A level as programs write it: `ERROR`, `[warn]`, `[php:notice]`, `level=info` or `"level":"error"`. */
const LEVEL =
  /\b(TRACE|DEBUG|INFO|NOTICE|LOG|DETAIL|HINT|STATEMENT|CONTEXT|WARN|WARNING|ERR|ERROR|SEVERE|CRIT|CRITICAL|FATAL|PANIC)\b|(?:\[(?:\w*:)?|\b(?:level|severity)"?[=:] ?"?)([Dd]ebug|[Ii]nfo|[Nn]ot(?:ic)?e|[Ww]arn(?:ing)?|[Ee]rr(?:or)?|[Cc]rit(?:ical)?|[Ff]atal|alert|emerg|panic)\b/;
const ERROR_LEVEL = /^(?:err|severe|crit|fatal|panic|alert|emerg)/i;
const ERROR_WORD =
  /(?:error|exception)s?\b|\b(?:fatal|panic|traceback|fail(?:ed|ure)|refused|denied|timed out|cannot|can't|could not|unable to)\b/i;
const NO_ERROR =
  /\b(?:0|no|without) (?:error|fail)\w*|(?:errors?|failed)"?[=:] ?(?:0|null|<?nil|none|false|"")/gi;

/** What any client can cause: requests, missing files, rejected logins and broken handshakes. */
const CAUSED_BY_CLIENT = new RegExp(
  [
    '(?:GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS) \\S+ HTTP/[\\d.]+"? [1-4]\\d\\d\\b',
    '(?:No such file or directory|Not a directory|File name too long)\\), client: ',
    'is (?:not found|forbidden)|forbidden by rule|limiting (?:requests|connections)',
    'Primary script unknown|File does not exist|not found or unable to stat|AH01630|AH01276|AH10244',
    'SSL_do_handshake|TLS handshake error|SSL handshake failure|SSL_accept error',
    'SASL \\w+ authentication failed|auth failed|NOQUEUE: reject',
    // Probes, and the agent's own attempts to log in.
    `Access denied for user ''@|${SERVICE_PROBE_AGENT}|role "root" does not exist`,
  ].join('|'),
);

/** `err` in syslog(3). A service's standard error has the priority `info`, so the text decides too. */
const PRIORITY_ERROR = 3;

/** Whether a log line reports an error of the service that wrote it. */
export function isErrorLine(line: string, priority: number = Number.POSITIVE_INFINITY): boolean {
  const text = line.slice(0, LENGTH_MAX);
  return (priority <= PRIORITY_ERROR || readsAsError(text)) && !CAUSED_BY_CLIENT.test(text);
}

function readsAsError(text: string): boolean {
  const [, upper, level = upper] = LEVEL.exec(text) ?? [];
  if (level !== undefined) return ERROR_LEVEL.test(level);
  return ERROR_WORD.test(text) && ERROR_WORD.test(text.replace(NO_ERROR, ''));
}

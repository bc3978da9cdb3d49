summary: Repeated crashes of the agent
if: "len(agent_get_crashes()) > 0"
interval: 1m
variables:
  count: "len(agent_get_crashes())"
  cause: "agent_get_crashes()[0]['cause']"
  age_seconds: "agent_get_crashes()[0]['age_seconds']"
warning_if: "{{variables.count}} >= 2 and {{variables.age_seconds}} < 3600"
ok_output: "the agent is not crashing repeatedly"
warning_output: "the agent crashed {{variables.count}} times in 24 hours; the last time, {{variables.cause}}: see its log, such as journalctl -u opsbro-agent"
# An agent that keeps crashing may not live until a second attempt.
attempts: 1
traits:
  names_subject: true

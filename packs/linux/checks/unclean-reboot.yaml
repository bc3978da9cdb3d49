summary: Reboots without a clean shutdown
if: "len(agent_get_reboots()) > 0"
interval: 1m
variables:
  reboot: "agent_get_reboots()[0]"
  text: "agent_get_reboots()[0]['text']"
# An agent that was disabled for a day has nothing urgent to report.
warning_if: >-
  {{variables.reboot}}['shutdown'] == 'unclean'
  and {{variables.reboot}}['known_seconds'] < 900 and {{variables.reboot}}['age_seconds'] < 86400
ok_output: "the host has kept running since its last boot"
warning_output: "the host {{variables.text}}"
reason_code: unclean-reboot
# A host that keeps crashing may not live until a second attempt.
attempts: 1
traits:
  names_subject: true
  gates_changes: false

summary: Processes killed for lack of memory
if: "{{collector.kernel_limits.recent_oom_kills}} >= 0"
interval: 60s
warning_if: "{{collector.kernel_limits.recent_oom_kills}} > 0"
ok_output: "no recent OOM kills"
warning_output: "OOM kills in the last 30 minutes: {{collector.kernel_limits.recent_oom_kills}}; see dmesg"
traits:
  names_subject: true
explained_by:
  - { check: docker.containers, cause_reason: oom }

summary: Idle Apache workers
if_group: apache
if: "{{collector.apache.available}} == 1"
interval: 10s
warning_if: "{{collector.apache.idle_workers}} == 0"
ok_output: "Apache has {{collector.apache.idle_workers}} idle workers and {{collector.apache.busy_workers}} busy"
warning_output: "all {{collector.apache.busy_workers}} Apache workers are busy and requests are queued: check server-status or raise MaxRequestWorkers"
for: 1m
traits:
  names_subject: true
explained_by:
  - { check: linux.frozen, critical: true }

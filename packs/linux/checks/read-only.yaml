summary: File systems that have failed, have errors or became read-only
if: "len({{collector.disk_health.read_only}}) >= 0"
interval: 30s
for_each: "{{collector.disk_health.file_systems}}"
variables:
  fault: "'none' if is_missing({{item.fault}}) else {{item.fault}}"
  # A private volume may deny the probe, which is no reason to notify.
  status: >-
    'is read-only as intended' if {{item.read_only}}
    else 'has no recorded errors; the agent cannot probe it, so it is unknown whether it can be written'
    if {{variables.fault}} == 'unprobed' else 'is on a writable file system'
  problem: >-
    'is read-only; see dmesg, or set ro in /etc/fstab if intended' if is_missing({{item.fault_text}})
    else {{item.fault_text}}
skip_if: "{{variables.fault}} == 'unknown' and not {{item.read_only}}"
critical_if: >-
  {{variables.fault}} == 'critical'
  or ({{item.read_only}} and ({{item.fstab}} == 'rw' or ({{item.fstab}} == '' and {{item.remembered}})))
warning_if: "{{variables.fault}} == 'warning'"
ok_output: "{{item.name}} {{variables.status}}"
warning_output: "{{item.name}} {{variables.problem}}"
critical_output: "{{item.name}} {{variables.problem}}"
remember_if: "not {{item.read_only}}"
explained_by:
  - { check: linux.thin-pools, critical: true }

summary: Usage and status of LVM thin pools
if: "len({{collector.thin_pools.findings}}) >= 0"
interval: 60s
for_each: "{{collector.thin_pools.findings}}"
variables:
  data: "{{item.data_percent}}"
  metadata: "{{item.metadata_percent}}"
  is_broken: "{{item.mode}} in ['ro', 'needs_check', 'failed']"
  # proxmox.thin-pools reports the usage of the pools that it lists.
  is_delegated: >-
    not is_missing({{collector.proxmox.thin_pools}})
    and {{item.name}}.lower() in {{collector.proxmox.thin_pools}}
  # LVM extends a pool once it has passed the autoextend threshold.
  data_warning: "max([{{parameters.thin_pool_warning}}, {{item.autoextend_percent}} + 1])"
  usage: "'is %d %% full, and its metadata %d %%' % ({{variables.data}}, {{variables.metadata}})"
  extend: >-
    'run lvextend --poolmetadatasize +SIZE ' + {{item.name}} if {{variables.metadata}} > {{variables.data}}
    else 'run lvextend -L +SIZE ' + {{item.name}}
  repair: "'see dmesg, then deactivate it and run lvconvert --repair ' + {{item.name}}"
  problem: >-
    'has failed; ' + {{variables.repair}} if {{item.mode}} == 'failed'
    else 'has damaged metadata; ' + {{variables.repair}} if {{item.mode}} == 'needs_check'
    else 'is read-only, and its metadata is %d %% full; extend that with lvextend --poolmetadatasize, or %s' % ({{variables.metadata}}, {{variables.repair}}) if {{item.mode}} == 'ro'
    else 'is out of data space, so writes wait or fail; ' + {{variables.extend}} if {{item.mode}} == 'out_of_data_space'
    else {{variables.usage}} + '; ' + {{variables.extend}}
  status: "'has intact metadata; proxmox.thin-pools checks its usage' if {{variables.is_delegated}} else {{variables.usage}}"
critical_if: >-
  {{variables.is_broken}} or (not {{variables.is_delegated}} and ({{item.mode}} == 'out_of_data_space'
  or max([{{variables.data}}, {{variables.metadata}}]) >= {{parameters.thin_pool_critical}}))
warning_if: >-
  not {{variables.is_delegated}} and ({{variables.data}} >= {{variables.data_warning}}
  or {{variables.metadata}} >= {{parameters.thin_pool_warning}})
recover_if: >-
  {{variables.is_delegated}} or ({{variables.data}} < {{variables.data_warning}} - 1
  and {{variables.metadata}} < {{parameters.thin_pool_warning}} - 1)
ok_output: "thin pool {{item.name}} {{variables.status}}"
warning_output: "thin pool {{item.name}} {{variables.problem}}"
critical_output: "thin pool {{item.name}} {{variables.problem}}"
attempts: 2

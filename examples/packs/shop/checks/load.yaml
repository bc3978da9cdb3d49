summary: Load per CPU
if_group: shop
variables:
  per_cpu: "round({{collector.loadaverage.load5}} / {{collector.system.cpu_count}}, 2)"
warning_if: "{{variables.per_cpu}} >= {{parameters.load_warning}}"
ok_output: "load per CPU is {{variables.per_cpu}}"
warning_output: "load per CPU is {{variables.per_cpu}} (threshold {{parameters.load_warning}})"
attempts: 3

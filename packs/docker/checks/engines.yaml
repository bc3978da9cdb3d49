summary: Availability of Podman and rootless engines
if_group: docker
if: "len({{collector.docker.engines}}) >= 0"
interval: 30s
for_each: "{{collector.docker.engines}}"
critical_if: "{{item.state}} == 'down'"
unknown_if: "{{item.state}} == 'unknown'"
ok_output: "{{item.text}}"
critical_output: "{{item.text}}"
unknown_output: "{{item.text}}"
when_missing: critical
remember_if: "{{item.is_expected}}"
missing_output: "{{item.name}} has stopped, and its containers were expected to run"
forget_if: "not {{item.is_expected}}"
attempts: 3

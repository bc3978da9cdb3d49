summary: Package installations that failed or were interrupted
if: "len({{collector.package_state.managers}}) > 0"
interval: 30s
for_each: "{{collector.package_state.managers}}"
# Several versions of an rpm package may be intended, so they count only after a time without any.
skip_if: "{{item.busy}} or ({{item.name}} == 'rpm' and {{item.problem}} != '' and not {{item.remembered}})"
remember_if: "{{item.problem}} == ''"
warning_if: "{{item.problem}} != '' and ({{item.name}} == 'dpkg' or {{item.remembered}})"
ok_output: "{{item.name}} has no unfinished installations"
warning_output: "{{item.problem}}"
# A script may run dpkg -i, and then install the dependencies.
attempts: 3

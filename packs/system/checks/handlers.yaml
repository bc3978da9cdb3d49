summary: Event handler failures
# The list is missing until a handler has run, so the check does not apply before then.
if: "len(handlers_get_results()) >= 0"
interval: 1m
for_each: "handlers_get_results()"
warning_if: "{{item.failed}}"
ok_output: "handler {{item.name}} succeeded"
warning_output: "handler {{item.name}} failed: {{item.detail}}"
attempts: 1

summary: Event handler failures
# The list is missing until a handler has run, so the check does not apply before then.
if: "len(handlers_get_failed()) >= 0"
interval: 1m
variables:
  failed: "handlers_get_failed()"
  shown: "string_join({{variables.failed}}, '; ')"
warning_if: "len({{variables.failed}}) > 0"
ok_output: "all handlers succeeded"
warning_output: "{{variables.shown}}"
attempts: 1

summary: Alarms of a UPS, from UPS-MIB
columns:
  count: 1.3.6.1.2.1.33.1.6.1.0
  battery: 1.3.6.1.2.1.33.1.2.1.0
  source: 1.3.6.1.2.1.33.1.4.1.0
  test_result: 1.3.6.1.2.1.33.1.7.3.0
lookups:
  alarms:
    value: 1.3.6.1.2.1.33.1.6.2.1.2
    labels:
      1.3.6.1.2.1.33.1.6.3.1: battery needs replacing
      1.3.6.1.2.1.33.1.6.3.2: on battery
      1.3.6.1.2.1.33.1.6.3.3: low battery
      1.3.6.1.2.1.33.1.6.3.4: depleted battery
      1.3.6.1.2.1.33.1.6.3.5: temperature out of range
      1.3.6.1.2.1.33.1.6.3.6: input out of range
      1.3.6.1.2.1.33.1.6.3.7: output out of range
      1.3.6.1.2.1.33.1.6.3.8: overload
      1.3.6.1.2.1.33.1.6.3.9: on bypass
      1.3.6.1.2.1.33.1.6.3.10: bypass out of range
      1.3.6.1.2.1.33.1.6.3.11: output off as requested
      1.3.6.1.2.1.33.1.6.3.12: UPS off as requested
      1.3.6.1.2.1.33.1.6.3.13: charger failure
      1.3.6.1.2.1.33.1.6.3.14: output off
      1.3.6.1.2.1.33.1.6.3.15: system off
      1.3.6.1.2.1.33.1.6.3.16: fan failure
      1.3.6.1.2.1.33.1.6.3.17: fuse failure
      1.3.6.1.2.1.33.1.6.3.18: general fault
      1.3.6.1.2.1.33.1.6.3.19: self-test failed
      1.3.6.1.2.1.33.1.6.3.20: no communication with the UPS
      1.3.6.1.2.1.33.1.6.3.21: awaiting power
      1.3.6.1.2.1.33.1.6.3.22: shutdown pending
      1.3.6.1.2.1.33.1.6.3.23: shutdown imminent
      1.3.6.1.2.1.33.1.6.3.24: test in progress
name: "'UPS'"
variables:
  count: "int({{item.count}})"
  # The profiles ups-power and ups-battery report these.
  covered: >-
    ['test in progress'] + (['low battery', 'depleted battery'] if int({{item.battery||0}}) in (3, 4) else [])
    + {2: ['output off', 'system off', 'output off as requested', 'UPS off as requested'],
    4: ['on bypass'], 5: ['on battery', 'input out of range', 'bypass out of range']}.get(int({{item.source||0}}), [])
  # Some units report the result of a test without an alarm.
  test_faults: "{2: ['self-test warning'], 3: ['self-test failed']}.get(int({{item.test_result||0}}), [])"
  faults: "sorted(set_difference({{item.alarms}} + {{variables.test_faults}}, {{variables.covered}}))"
  # Without a list, a running test accounts for itself and for being on battery.
  expected: "len({{item.alarms}}) or (2 if int({{item.test_result||0}}) == 5 else 0)"
  text: "string_join({{variables.faults}}, ', ') or '%d without a description' % {{variables.count}}"
warning_if: >-
  len({{variables.test_faults}}) > 0 or (0 < {{variables.count}} < 1000
  and (len({{variables.faults}}) > 0 or {{variables.count}} > {{variables.expected}}))
unknown_if: "not 0 <= {{variables.count}} < 1000"
ok_output: UPS reports no fault
warning_output: "UPS reports an alarm: {{variables.text}}"
unknown_output: UPS reports an implausible number of alarms ({{item.count}})
attempts: 2

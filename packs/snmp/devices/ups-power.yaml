summary: Power source of a UPS, from UPS-MIB
columns:
  source: 1.3.6.1.2.1.33.1.4.1.0
  test_result: 1.3.6.1.2.1.33.1.7.3.0
  input_volts: 1.3.6.1.2.1.33.1.3.3.1.3.1
lookups:
  alarms: { value: 1.3.6.1.2.1.33.1.6.2.1.2 }
name: "'UPS'"
variables:
  source: "int({{item.source}})"
  # A test is in progress, and there is no sign of a power failure.
  is_testing: >-
    (int({{item.test_result||0}}) == 5 or '1.3.6.1.2.1.33.1.6.3.24' in {{item.alarms}})
    and int({{item.input_volts||1}}) != 0 and '1.3.6.1.2.1.33.1.6.3.6' not in {{item.alarms}}
  state: >-
    'testing its battery' if {{variables.source}} == 5 and {{variables.is_testing}}
    else {2: 'off', 4: 'on bypass', 5: 'on battery'}.get({{variables.source}}, 'on mains power')
critical_if: "{{variables.source}} == 2"
warning_if: "{{variables.source}} == 4 or ({{variables.source}} == 5 and not {{variables.is_testing}})"
# 6 and 7 correct the mains voltage.
unknown_if: "{{variables.source}} not in (3, 5, 6, 7)"
ok_output: UPS is {{variables.state}}
warning_output: UPS is {{variables.state}}
critical_output: UPS is {{variables.state}}
unknown_output: UPS power source is unknown
attempts: 1

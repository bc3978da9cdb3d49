summary: Battery of a UPS, from UPS-MIB
columns:
  status: 1.3.6.1.2.1.33.1.2.1.0
  minutes: 1.3.6.1.2.1.33.1.2.3.0
  charge: 1.3.6.1.2.1.33.1.2.4.0
  test: 1.3.6.1.2.1.33.1.7.1.0
  test_result: 1.3.6.1.2.1.33.1.7.3.0
  input_volts: 1.3.6.1.2.1.33.1.3.3.1.3.1
lookups:
  alarms: { value: 1.3.6.1.2.1.33.1.6.2.1.2 }
name: "'UPS battery'"
variables:
  status: "int({{item.status}})"
  minutes: "int({{item.minutes}})"
  # A test is in progress, and there is no sign of a power failure.
  is_testing: >-
    (int({{item.test_result||0}}) == 5 or '1.3.6.1.2.1.33.1.6.3.24' in {{item.alarms}})
    and int({{item.input_volts||1}}) != 0 and '1.3.6.1.2.1.33.1.6.3.6' not in {{item.alarms}}
  # A deep calibration discharges the battery until it is low.
  is_calibrating: "{{variables.is_testing}} and {{item.test||''}} == '1.3.6.1.2.1.33.1.7.7.5'"
  state: "'normal' if {{variables.status}} == 2 else 'being calibrated'"
metrics:
  ups_charge_percent:
    value: "{{item.charge}} if 0 <= int({{item.charge}}) <= 100 else None"
    unit: percent
    title: Battery charge
  ups_runtime_seconds:
    # A unit that cannot estimate its runtime reports 0, -1 or 65535.
    value: "60 * {{variables.minutes}} if int({{variables.status}} == 2) <= {{variables.minutes}} < 65535 else None"
    unit: seconds
    title: Battery runtime
critical_if: "{{variables.status}} == 4 or ({{variables.status}} == 3 and not {{variables.is_calibrating}})"
unknown_if: "{{variables.status}} not in (2, 3)"
ok_output: UPS battery is {{variables.state}}
critical_output: UPS battery is low
unknown_output: UPS battery status is unknown
attempts: 1

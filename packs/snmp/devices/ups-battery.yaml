summary: Battery of a UPS, from UPS-MIB
columns:
  status: 1.3.6.1.2.1.33.1.2.1.0
  minutes: 1.3.6.1.2.1.33.1.2.3.0
  charge: 1.3.6.1.2.1.33.1.2.4.0
name: "'UPS battery'"
metrics:
  ups_charge_percent: { value: "{{item.charge}}", unit: percent, title: Battery charge }
  ups_runtime_seconds: { value: "60 * {{item.minutes}}", unit: seconds, title: Battery runtime }
critical_if: "{{item.status}} in (3, 4)"
unknown_if: "{{item.status}} != 2"
ok_output: UPS battery is normal
critical_output: UPS battery is low
unknown_output: UPS battery status is unknown
attempts: 1

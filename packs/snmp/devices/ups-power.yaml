summary: Power source of a UPS, from UPS-MIB
columns:
  source: 1.3.6.1.2.1.33.1.4.1.0
name: "'UPS'"
variables:
  state: "{2: 'off', 4: 'on bypass', 5: 'on battery'}.get({{item.source}}, 'on mains power')"
critical_if: "{{item.source}} == 2"
warning_if: "{{item.source}} in (4, 5)"
# 6 and 7 correct the mains voltage.
unknown_if: "{{item.source}} not in (3, 6, 7)"
ok_output: UPS is {{variables.state}}
warning_output: UPS is {{variables.state}}
critical_output: UPS is {{variables.state}}
unknown_output: UPS power source is unknown
attempts: 1

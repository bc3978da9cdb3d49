summary: Network ports that have lost their carrier
if: "system_get_os() == 'linux' and len({{collector.interfaces}}) > 0"
interval: 30s
for_each: "{{collector.interfaces}}"
variables:
  # The kernel reports no carrier value for an interface that is administratively down.
  is_up: "not is_missing({{item.carrier}})"
  was_in_use: "{{item.remembered}} and not is_missing({{item.last_ok.in_use}}) and {{item.last_ok.in_use}}"
  is_lost: "{{variables.was_in_use}} and {{variables.is_up}} and not {{item.carrier}}"
  # After the carrier returns, DHCP needs time to restore the address.
  awaits_address: >-
    {{variables.was_in_use}} and {{variables.is_up}} and {{item.carrier}} and not {{item.in_use}}
    and not is_missing({{item.carrier_changes}}) and {{item.carrier_changes}} != {{item.last_ok.carrier_changes}}
  is_redundant: "not is_missing({{item.bond_carrier}}) and {{item.bond_carrier}}"
  status: "'is administratively down' if not {{variables.is_up}} else 'has a carrier'"
  advice: "'check the cable and the switch port. If it was unplugged on purpose, select Forget, or run: opsbro monitoring forget ' + {{item.name}}"
skip_if: "is_missing({{item.in_use}}) or not ({{item.in_use}} or {{variables.was_in_use}}) or {{variables.awaits_address}}"
remember_if: "{{item.in_use}}"
critical_if: "{{variables.is_lost}} and not {{variables.is_redundant}}"
warning_if: "{{variables.is_lost}}"
ok_output: "{{item.name}} {{variables.status}}"
warning_output: "{{item.name}} has lost its carrier, but its bond still has one; {{variables.advice}}"
critical_output: "{{item.name}} has lost its carrier; {{variables.advice}}"
attempts: 2
explained_by:
  - check: linux.links

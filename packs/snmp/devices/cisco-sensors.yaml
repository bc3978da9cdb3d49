summary: Readings of each hardware sensor, from CISCO-ENTITY-SENSOR-MIB
if_object_id: 1.3.6.1.4.1.9
columns:
  type: 1.3.6.1.4.1.9.9.91.1.1.1.1.1
  scale: 1.3.6.1.4.1.9.9.91.1.1.1.1.2
  precision: 1.3.6.1.4.1.9.9.91.1.1.1.1.3
  value: 1.3.6.1.4.1.9.9.91.1.1.1.1.4
  status: 1.3.6.1.4.1.9.9.91.1.1.1.1.5
  name: 1.3.6.1.2.1.47.1.1.1.1.7
  description: 1.3.6.1.2.1.47.1.1.1.1.2
name: "{{item.name||''}} or {{item.description}}"
variables:
  type: "int({{item.type}})"
  status: "int({{item.status}})"
  # Scale 9 is the plain unit, and each step is a factor of 1,000.
  exponent: "3 * (int({{item.scale}}) - 9) - max(int({{item.precision}}), 0)"
  scaled: "round(float({{item.value}}) * 10.0 ** {{variables.exponent}}, 6)"
  # By type: temperature and fan speed.
  range: "{8: [-100, 250], 10: [0, 100000]}.get({{variables.type}}, [-1e9, 1e9])"
  # A value of 10 ** 9 marks an overflow.
  is_plausible: >-
    1 <= int({{item.scale}}) <= 17 and abs(float({{item.value}})) < 10 ** 9
    and {{variables.range}}[0] <= {{variables.scaled}} <= {{variables.range}}[1]
  reading: "{{variables.scaled}} if {{variables.status}} == 1 and {{variables.is_plausible}} else None"
# Cisco also reports sensors that are not installed as not operational, so this profile does not alert.
skip_if: "{{variables.status}} != 1 or {{variables.type}} not in (3, 4, 5, 6, 8, 10, 14)"
metrics:
  temperature:
    value: "{{variables.reading}} if {{variables.type}} == 8 else None"
    unit: celsius
    title: Temperature
  fan_rpm: { value: "{{variables.reading}} if {{variables.type}} == 10 else None", title: Fan speed (RPM) }
  volts: { value: "{{variables.reading}} if {{variables.type}} in (3, 4) else None", title: Voltage (V) }
  amperes: { value: "{{variables.reading}} if {{variables.type}} == 5 else None", title: Current (A) }
  watts: { value: "{{variables.reading}} if {{variables.type}} == 6 else None", title: Power (W) }
  dbm: { value: "{{variables.reading}} if {{variables.type}} == 14 else None", title: Optical power (dBm) }

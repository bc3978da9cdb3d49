summary: Whether each hardware sensor works, from ENTITY-SENSOR-MIB
columns:
  type: 1.3.6.1.2.1.99.1.1.1.1
  scale: 1.3.6.1.2.1.99.1.1.1.2
  precision: 1.3.6.1.2.1.99.1.1.1.3
  value: 1.3.6.1.2.1.99.1.1.1.4
  status: 1.3.6.1.2.1.99.1.1.1.5
  name: 1.3.6.1.2.1.47.1.1.1.1.7
name: "{{item.name}}"
variables:
  # Scale 9 is the plain unit, and each step is a factor of 1,000.
  exponent: "3 * ({{item.scale}} - 9) - max({{item.precision}}, 0)"
  reading: "round({{item.value}} * 10.0 ** {{variables.exponent}}, 6) if {{item.status}} == 1 else None"
# Status 2 is an absent sensor, as in an empty transceiver slot.
skip_if: "{{item.status}} == 2"
metrics:
  temperature:
    value: "{{variables.reading}} if {{item.type}} == 8 else None"
    unit: celsius
    title: Temperature
  fan_rpm: { value: "{{variables.reading}} if {{item.type}} == 10 else None", title: Fan speed (RPM) }
  volts: { value: "{{variables.reading}} if {{item.type}} in (3, 4) else None", title: Voltage (V) }
  amperes: { value: "{{variables.reading}} if {{item.type}} == 5 else None", title: Current (A) }
  watts: { value: "{{variables.reading}} if {{item.type}} == 6 else None", title: Power (W) }
warning_if: "{{item.status}} == 3"
ok_output: the sensor is operational
warning_output: the sensor is not operational
attempts: 2

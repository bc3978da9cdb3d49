summary: Level of each toner and ink
columns:
  level: 1.3.6.1.2.1.43.11.1.1.9
  capacity: 1.3.6.1.2.1.43.11.1.1.8
  description: 1.3.6.1.2.1.43.11.1.1.6
name: "{{item.description}}"
# A negative value means that the printer does not know the level.
skip_if: "{{item.level}} < 0 or {{item.capacity}} <= 0"
variables:
  percent: "round(100 * {{item.level}} / {{item.capacity}})"
metrics:
  supply_percent: { value: "{{variables.percent}}", unit: percent, title: Supply level }
warning_if: "{{variables.percent}} < 10"
ok_output: "{{item.description}} is at {{variables.percent}} %"
warning_output: "{{item.description}} is at {{variables.percent}} %"

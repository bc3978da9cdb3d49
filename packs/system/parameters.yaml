drift:
  type: string
  default: enforce
  choices: [none, enforce, all]
  help: "Compliance rules that alert on drift: enforce (enforced rules only), all (audited rules too) or none, which also disables system.security."
security_packs:
  type: string
  default: baseline
  help: Packs whose rules alert when they fail after having passed, separated by commas. Use * for all packs.

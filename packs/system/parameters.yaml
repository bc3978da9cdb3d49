drift:
  type: string
  default: enforce
  choices: [none, enforce, all]
  help: "Compliance rules that alert on drift: enforce (enforced rules only), all (audited rules too) or none."

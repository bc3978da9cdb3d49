enabled:
  type: bool
  default: false
  help: Enable emails. Each agent sends its own. For deduplicated notifications, use alert channels instead.
events:
  type: strings
  default: [check]
  help: "Events to notify about: check, group (this host joined or left one), compliance (rules drifted, failed or recovered), node (a cluster member joined, died or left, as seen by each agent with this pack)."
severities:
  type: strings
  default: [ok, warning, critical, unknown]
  help: Check states to notify about.
contacts:
  type: strings
  default: []
  help: Recipients, such as ops@example.com.
addr_from:
  type: string
  default: ""
  help: Sender address. Defaults to opsbro@ followed by the host name.
smtp_server:
  type: string
  default: localhost
  help: SMTP server with an optional port, such as mail.example.com:587.
smtps:
  type: bool
  default: false
  help: Use implicit TLS, as on port 465. Otherwise STARTTLS is used, except on localhost.
unencrypted:
  type: bool
  default: false
  help: Allow an internal SMTP server without TLS. No password is sent to it.
user:
  type: string
  default: ""
  help: SMTP user name, if required.
password:
  type: string
  default: ""
  secret: true
  bound_to: [smtp_server, smtps, unencrypted]
  help: Password of the user.
check_subject_template:
  type: string
  default: mail-check-subject.tpl
  help: Subject template for check events, in templates/. Other pack levels can override it.
check_text_template:
  type: string
  default: mail-check-text.tpl
  help: Body template for check events.
group_subject_template:
  type: string
  default: mail-group-subject.tpl
  help: Template for group membership events.
group_text_template:
  type: string
  default: mail-group-text.tpl
  help: Body template for group membership events.
compliance_subject_template:
  type: string
  default: mail-compliance-subject.tpl
  help: Template for compliance events.
compliance_text_template:
  type: string
  default: mail-compliance-text.tpl
  help: Body template for compliance events.
node_subject_template:
  type: string
  default: mail-node-subject.tpl
  help: Template for cluster member events.
node_text_template:
  type: string
  default: mail-node-text.tpl
  help: Body template for cluster member events.

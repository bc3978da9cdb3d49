enabled:
  type: bool
  default: false
  help: Enable Slack messages. Each agent sends its own. For deduplicated notifications, use alert channels instead.
enabled_if_group:
  type: string
  default: slack
  help: Also enable messages on hosts in this group. Empty for none.
events:
  type: strings
  default: [check]
  help: "Events to notify about: check, group (this host joined or left one), compliance (rules drifted, failed or recovered), node (a cluster member joined, died or left, as seen by each agent with this pack)."
severities:
  type: strings
  default: [ok, warning, critical, unknown]
  help: Check states to notify about.
token:
  type: string
  default: ""
  secret: true
  bound_to: [api]
  help: Bot token (xoxb-…) with the chat:write scope. Defaults to the agent's SLACK_TOKEN environment variable.
channel:
  type: string
  default: "#alerts"
  help: Channel to post to. The app must be invited to it.
api:
  type: string
  default: https://slack.com/api
  help: Slack API URL. Use https://slack-gov.com/api for GovSlack.
check_template:
  type: string
  default: slack-check.tpl
  help: Template for check events, in templates/. Other pack levels can override it.
group_template:
  type: string
  default: slack-group.tpl
  help: Template for group membership events.
compliance_template:
  type: string
  default: slack-compliance.tpl
  help: Template for compliance events.
node_template:
  type: string
  default: slack-node.tpl
  help: Template for cluster member events.

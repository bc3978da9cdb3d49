/** Message templates. A channel's custom templates override the defaults. */
export interface TextTemplates {
  /** Single-line email subject or notification title. */
  readonly subject: string;
  /** For small screens. */
  readonly short: string;
  /** For email and chat. */
  readonly long: string;
}

const SUBJECT = `
{%- if kind == 'escalation' %}Unacknowledged: {% endif %}
{{- incidents[0].title | default('no problems') }}
{%- for title in others.critical_titles %}; {{ title }}{% endfor %}
{%- set more = others.firing + left_out - others.critical_titles | len %}
{%- if more %}; {{ more }} more alert{{ 's' if more > 1 }}{% endif %}
{%- if others.resolved %}; {{ others.resolved }} other alert{{ 's' if others.resolved > 1 }} resolved{% endif %}
{%- if others.closed %}; {{ others.closed }} other alert{{ 's' if others.closed > 1 }} closed{% endif %}
`;

const CHANGE = `{% if change.name %}{{ change.name }}: {% endif %}
{{- change.transition }} since {{ change.since | clock }}
{%- if change.flapping %}, flapping{% endif %}`;

const SHORT = `
{%- for note in notes %}{{ note }}
{% endfor %}
{% for incident in incidents %}
{% if incidents | len > 1 %}{{ incident.title }}
{% endif %}
{% for change in incident.changes %}
${CHANGE}{% if change.text %}: {{ change.text }}{% endif %}

{% endfor %}
{% if incident.left_out %}and {{ incident.left_out }} more
{% endif %}
{% if incident.unreachable %}unreachable behind it: {{ incident.unreachable }}
{% endif %}
{% if incident.acked_by %}acknowledged by {{ incident.acked_by }}
{% endif %}
{% for line in incident.owners %}
{{ line }}
{% endfor %}
{% for each in incident.related %}
shortly before: {{ each }}
{% endfor %}
{% endfor %}
{% if left_out %}and {{ left_out }} more alert{{ 's' if left_out > 1 }}
{% endif %}
{% if fleet.nodes_down %}{{ fleet.nodes_down }} of {{ fleet.nodes }} nodes down. {% endif %}
OpsBro on {{ source.name }}
`;

const LONG = `
{%- for note in notes %}{{ note | capitalize_first }}.
{% endfor %}
{% if notes %}

{% endif %}
{% for incident in incidents %}
{{ incident.heading | link(incident.url) | bold }}{% if kind != 'test' %} #{{ incident.id }}{% endif %}

{% for change in incident.changes %}
• ${CHANGE}

{% if change.text %}
  {{ change.text }}
{% endif %}
{% endfor %}
{% if incident.left_out %}
• and {{ incident.left_out }} more
{% endif %}
{% if incident.unreachable %}
Unreachable behind it: {{ incident.unreachable }}.
{% endif %}
{% if 0 < incident.open < incident.subjects %}
{{ incident.open }} of {{ incident.subjects }} firing, since {{ incident.opened | clock }}.
{% endif %}
{% if incident.closed %}
{{ 'Resolved' if incident.severity == 'ok' else 'Closed without a recovery' }} after {{ (incident.closed - incident.opened) | duration }}.
{% elif incident.acked_by %}
Acknowledged by {{ incident.acked_by }}.
{% elif kind == 'escalation' %}
Unacknowledged since {{ incident.opened | clock }}.
{% endif %}
{% for line in incident.owners %}
{{ line }}
{% endfor %}
{% for each in incident.related %}
Shortly before: {{ each }}.
{% endfor %}

{% endfor %}
{% if left_out %}
And {{ left_out }} more alert{{ 's' if left_out > 1 }}.

{% endif %}
{% if fleet.nodes_down %}{{ fleet.nodes_down }} of {{ fleet.nodes }} nodes down. {% endif %}
OpsBro on {{ source.name | link(source.url) }}
`;

export const DEFAULT_TEXTS: TextTemplates = { subject: SUBJECT, short: SHORT, long: LONG };

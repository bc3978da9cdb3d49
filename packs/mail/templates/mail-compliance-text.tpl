Rule set {{ compliance.id }} on {{ node.name }} changed from {{ compliance.old_state|replace('drifted', 'failing') }} to {{ compliance.state|replace('drifted', 'failing') }} at {{ compliance.since|time }}.

{% for rule in compliance.rules %}
{{ rule.title }}: {{ rule.state|replace('drifted', 'failing') }}{% if rule.reason %} ({{ rule.reason }}){% endif %}

{% endfor %}
{% if compliance.summary %}

Description: {{ compliance.summary }}
{% endif %}

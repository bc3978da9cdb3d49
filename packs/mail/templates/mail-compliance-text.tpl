Rule set {{ compliance.id }} on {{ node.name }} changed from {{ compliance.old_state }} to {{ compliance.state }} at {{ compliance.since|time }}.

{% for rule in compliance.rules %}
{{ rule.title }}: {{ rule.state }}{% if rule.reason %} ({{ rule.reason }}){% endif %}

{% endfor %}
{% if compliance.summary %}

Description: {{ compliance.summary }}
{% endif %}

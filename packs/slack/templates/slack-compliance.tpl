*{{ compliance.id }}* is {{ compliance.state|replace('drifted', 'failing') }} on *{{ node.name }}* (was {{ compliance.old_state|replace('drifted', 'failing') }})
{% for rule in compliance.rules if rule.state != 'compliant' %}
{{ rule.title }}: {{ rule.state|replace('drifted', 'failing') }}{% if rule.reason %}, {{ rule.reason }}{% endif %}

{% endfor %}

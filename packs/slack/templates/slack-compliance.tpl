*{{ compliance.id }}* is {{ compliance.state }} on *{{ node.name }}* (was {{ compliance.old_state }})
{% for rule in compliance.rules if rule.state != 'compliant' %}
{{ rule.title }}: {{ rule.state }}{% if rule.reason %}, {{ rule.reason }}{% endif %}

{% endfor %}

{{ check.id }} on {{ node.name }} changed from {{ check.old_state }} to {{ check.state }} at {{ check.since|time }}.

{{ check.output }}
{% if check.summary %}

Description: {{ check.summary }}
{% endif %}

{{ node.name }} {{ 'joined' if group_modification == 'add' else 'left' }} group {{ group }} at {{ time|time }}.
{% if detector %}
Detector: {{ detector }}
{% endif %}

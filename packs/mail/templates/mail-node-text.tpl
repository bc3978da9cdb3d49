{{ member.name }} in zone {{ member.zone }}: {{ member.change }}{% if member.detail %} ({{ member.detail }}){% endif %}, observed by {{ node.name }} at {{ time|time }}.

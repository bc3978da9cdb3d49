*{{ member.name }}* {{ member.change }}, observed by {{ node.name }}

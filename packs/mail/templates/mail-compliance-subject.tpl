{{ compliance.id }} is {{ compliance.state|replace('drifted', 'failing') }} on {{ node.name }}

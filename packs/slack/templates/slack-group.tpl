*{{ node.name }}* {{ 'joined' if group_modification == 'add' else 'left' }} group *{{ group }}*

drifted: {module: no-such-module-here}
# A container cannot load kernel modules, so this only changes a file.
converging:
  - {module: no-such-module-here, loaded: false}

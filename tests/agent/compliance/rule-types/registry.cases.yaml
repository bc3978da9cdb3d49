isWindowsOnly: true

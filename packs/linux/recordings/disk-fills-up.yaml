summary: A disk fills up on an otherwise healthy host.
node: web-1
groups: [linux]
parameters: { disk_warning: 80 }
moments:
  - lasts: 10m
    collected:
      diskusage:
        /: { pct_used: 40, total: 20000, used: 8000, device: /dev/vda1, type: ext4 }
        /srv/a.b: { pct_used: 71, total: 1000, used: 710, device: /dev/vdb1, type: xfs }
      memory: { phys_used: 35 }
      cpustats: { cpu_all: { "%idle": 88 } }
      loadaverage: { load5: 0.4 }
      system: { cpu_count: 2 }
    expect:
      checks: { disks: ok, memory: ok, cpu: ok, load-average: ok }
      alerts: []
  - lasts: 5m
    collected:
      diskusage:
        /: { pct_used: 40 }
        /srv/a.b: { pct_used: 81 }
    expect:
      checks: { disks: warning }
      alerts: ["problem: linux.disks has a warning on web-1"]
  # Hysteresis keeps the state just below the threshold.
  - lasts: 5m
    collected:
      diskusage:
        /srv/a.b: { pct_used: 79.5 }
    expect:
      checks: { disks: warning }
      alerts: []
  - lasts: 10m
    collected:
      diskusage:
        /srv/a.b: { pct_used: 60 }
    expect:
      checks: { disks: ok }
      alerts: ["recovery: linux.disks is OK again on web-1"]

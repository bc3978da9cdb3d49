file: { type: string, default: /var/lib/opsbro/check-changes.log, help: File to append to. }

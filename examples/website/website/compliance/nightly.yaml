summary: Nightly backup, on one web server
if: is_in_group('web')
mode: enforce
after: [packages]
rules:
  - cron-job:
      name: website-backup
      schedule: 30 2 * * *
      command: tar -czf /var/backups/website.tar.gz -C /var/www html
      once_per_zone: true

drifted: {files: {/etc/motd: "0000000000000000000000000000000000000000000000000000000000000000"}}
converging:
  - {files: {/opt/site.tar: $SHA256}}
after: [get-url]

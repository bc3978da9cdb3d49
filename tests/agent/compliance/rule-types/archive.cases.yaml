drifted: {file: /x.tar, directory: /, creates: /x}
converging:
  - {file: /opt/site.tar, directory: /opt, creates: /opt/skel/.profile}
after: [get-url]

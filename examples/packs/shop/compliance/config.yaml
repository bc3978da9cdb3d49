summary: Shop configuration
if: "is_in_group('shop')"
mode: audit
rules:
  - name: Debug mode is off
    why: Debug pages expose customer data.
    file-line: { file: /etc/shop.conf, match: '^debug=', line: debug=false }

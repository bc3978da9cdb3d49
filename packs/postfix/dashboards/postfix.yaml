title: Postfix
if_group: postfix
panels:
  - title: Messages by queue
    series:
      - { metric: postfix.maildrop, name: maildrop }
      - { metric: postfix.incoming, name: incoming }
      - { metric: postfix.active, name: active }
      - { metric: postfix.deferred, name: deferred }
      - { metric: postfix.hold, name: hold }

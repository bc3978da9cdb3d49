name: mail
version: 1.0.0
summary: Sends an email when a check, this host's groups or cluster membership change.
topics: [monitoring]
keywords: [mail, smtp, notification, handler]

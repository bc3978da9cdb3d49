name: slack
version: 1.0.0
summary: Posts to Slack when a check, this host's groups or cluster membership change.
topics: [monitoring]
keywords: [slack, chat, notification, handler]

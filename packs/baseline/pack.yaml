name: baseline
version: 1.0.0
summary: Linux server baseline modelled on common hardening guides. Audit only; changes nothing.
topics: [system compliance]
keywords: [baseline, hardening, security, audit, cis, sshd, sysctl, passwd]

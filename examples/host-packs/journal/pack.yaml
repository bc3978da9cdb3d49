name: journal
version: 1.0.0
summary: Records check changes in a file.

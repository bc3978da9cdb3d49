#!/bin/sh
exec opsbro server ansible-inventory "$@"

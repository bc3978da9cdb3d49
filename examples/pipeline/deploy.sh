#!/bin/sh
# Usage: deploy.sh check|deploy FOLDER. Exits with the code of the step that failed.
set -eu
case "$#:${1:-}" in
  2:check | 2:deploy) ;;
  *) echo "Usage: $0 check|deploy FOLDER" >&2 && exit 2 ;;
esac

opsbro packs check --folder "$2" --for-push
opsbro packs preview "$2" --remote --diff --strict
[ "$1" = deploy ] || exit 0
commit=$(git -C "$2" log -1 --format='%h %s' 2>/dev/null | cut -c -200)
opsbro packs push "$2" --remote --reason "${commit:-Deployed by the pipeline}" \
  --waves "${WAVES:-1, 10%, all}" --hold "${HOLD:-2m}" --wait --timeout "${TIMEOUT:-30m}"

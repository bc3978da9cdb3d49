#!/bin/sh
# Usage: deploy.sh check|deploy FOLDER [PUSH OPTIONS]. Exits with the code of the step that failed.
set -eu
case "${1:-}:${2:+folder}" in
  check:folder | deploy:folder) ;;
  *) echo "Usage: $0 check|deploy FOLDER [PUSH OPTIONS]" >&2 && exit 2 ;;
esac
step=$1 folder=$2
shift 2

opsbro packs check --folder "$folder" --for-push
opsbro packs preview "$folder" --remote --diff --strict
[ "$step" = deploy ] || exit 0
commit=$(git -C "$folder" log -1 --format='%h %s' 2>/dev/null | cut -c -200)
opsbro packs push "$folder" --remote --reason "${commit:-Deployed by the pipeline}" \
  --waves "${WAVES:-1, 10%, all}" --hold "${HOLD:-2m}" --wait --timeout "${TIMEOUT:-30m}" "$@"

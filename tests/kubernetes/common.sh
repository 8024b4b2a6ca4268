# What the scripts of this directory share. KUBE_TOOLS is the directory for the tools, the images and the cluster's files.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
repository=${here%/tests/kubernetes}
KUBE_TOOLS=$(realpath -m "${KUBE_TOOLS:-$repository/artifacts/kubernetes}")
export KUBE_TOOLS PYTHONDONTWRITEBYTECODE=1 PYTHONUNBUFFERED=1

cannot() { echo "not tried: $*"; exit 77; }
fail() { echo "FAILED: $*"; exit 1; }
needs() { for program; do command -v "$program" >/dev/null || cannot "the program $program is missing"; done; }
usage() { sed -n '2,/^[^#]/s/^# \?//p' "$0"; exit 2; }

# wait_for SECONDS COMMAND…
wait_for() {
    local deadline=$((SECONDS + $1)) output
    shift
    until output=$("$@" 2>&1); do
        [ "$SECONDS" -lt "$deadline" ] || { echo "not within the time: $*: $output"; return 1; }
        sleep 0.3
    done
}

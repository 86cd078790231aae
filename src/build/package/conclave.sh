#!/bin/sh
# The command of the archive. It starts the Node beside it, also where a symbolic link leads here.
self=$0
[ -L "$self" ] && self=$(readlink -f "$self")
case $self in */*) bin=${self%/*} ;; *) bin=. ;; esac

# These are meant for another Node. The commands that Conclave runs get them back.
for name in NODE_OPTIONS NODE_DEBUG NODE_DEBUG_NATIVE NODE_V8_COVERAGE NODE_ICU_DATA NODE_CHANNEL_FD NODE_UNIQUE_ID; do
  eval "[ -z \"\${$name+set}\" ] || export CONCLAVE_KEPT_$name=\"\$$name\""
  unset "$name"
done
export CONCLAVE_KEPT=1 NODE_OPTIONS="${CONCLAVE_NODE_OPTIONS-}"

node=$bin/node
if ! problem=$(NODE_OPTIONS='' "$node" --version 2>&1) && ! node=$(command -v node); then
  echo "conclave: $bin/node does not run here ($problem), and node was not found on PATH. Install Node.js, or the archive for this platform." >&2
  exit 126
fi
exec "$node" "$bin/../dist/src/cli/main.js" "$@"

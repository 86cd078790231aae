#!/bin/sh
# The command of the archive. It starts the Node beside it, also where a symbolic link leads here.
self=$0
[ -L "$self" ] && self=$(readlink -f "$self")
case $self in */*) bin=${self%/*} ;; *) bin=. ;; esac
exec "$bin/node" "$bin/../dist/src/cli/main.js" "$@"

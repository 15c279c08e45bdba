#!/usr/bin/env bash
# Builds the command line and copies its jars into a new folder. A host then needs Java alone:
#     java -cp 'FOLDER/*' org.kingcobra.server.KingCobra version
set -euo pipefail

target=${1:?expected a folder that does not exist yet}
home=$(cd "$(dirname "$0")/../.." && pwd)
built=$home/bench/target/quick
"$home/kingcobra" version
IFS=: read -ra jars <<<"$(cat "$built/dependencies.classpath")"
mkdir "$target"
cp "$built"/bench-*.jar "${jars[@]}" "$target"

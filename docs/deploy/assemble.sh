#!/usr/bin/env bash
# Copies the jars of all commands into a new folder, for simulations on other machines. These then need Java alone:
#     java -cp 'FOLDER/*' org.kingcobra.launcher.Launcher sim run
set -euo pipefail

target=${1:?expected a folder that does not exist yet}
home=$(cd "$(dirname "$0")/../.." && pwd)
built=$home/cli/launcher/target/quick
"$home/kingcobra" version
IFS=: read -ra jars <<<"$(cat "$built/dependencies.classpath")"
mkdir "$target"
cp "$built"/cli-launcher-*.jar "${jars[@]}" "$target"

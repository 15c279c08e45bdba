# Sourced by the scripts beside it: runs one Java or Node program with pinned libraries in a temporary folder that is removed afterwards.
set -euo pipefail
export LC_ALL=C.UTF-8

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT

# libraries GROUP:ARTIFACT:VERSION[:CLASSIFIER] ...: makes $libraries, their class path
libraries() {
    {
        echo '<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion>'
        echo '<groupId>finding</groupId><artifactId>finding</artifactId><version>1</version><dependencies>'
        for coordinates in "$@"; do
            IFS=: read -r group artifact version classifier <<<"$coordinates"
            echo "<dependency><groupId>$group</groupId><artifactId>$artifact</artifactId><version>$version</version>"
            echo "<classifier>$classifier</classifier></dependency>"
        done
        echo '</dependencies></project>'
    } >"$folder/pom.xml"
    mvn -B -q -f "$folder/pom.xml" dependency:build-classpath -Dmdep.outputFile="$folder/classpath" >"$folder/log" 2>&1 ||
        { cat "$folder/log" >&2; exit 2; }
    libraries=$(cat "$folder/classpath")
}

# expect WANTED GOT: prints what was seen; fails if it is not what was seen when the finding was written
expect() {
    echo "$2"
    if [ "$1" != "$2" ]; then
        printf '\nThis has changed. When the finding was written the output was:\n%s\n' "$1" >&2
        exit 1
    fi
}

# packages NAME@VERSION ...: installs npm packages for a script in $folder
packages() {
    npm install --prefix "$folder" --ignore-scripts --omit=optional --no-audit --no-fund "$@" >"$folder/log" 2>&1 ||
        { cat "$folder/log" >&2; exit 2; }
}

#!/usr/bin/env bash
# Calls the packaged application with curl, and with a Node.js client that is generated from its OpenAPI description.
set -euo pipefail
mkdir target/call
cp client.mts target/call
cd target/call
export KINGCOBRA_HTTP_TOKEN=only-for-this-test

start() {
    : >application.log
    java -XX:TieredStopAtLevel=1 -jar ../shop-1.jar --kingcobra.http.port=0 --kingcobra.embedded.folder=data >application.log 2>&1 &
    application=$!
    trap 'kill $application; wait' EXIT
    for _ in $(seq 600); do
        url=$(sed -n 's|.*serves \(http://.*\)/openapi.json|\1|p' application.log)
        [ -z "$url" ] && kill -0 $application || break
        sleep 0.5
    done
    [ -n "$url" ] || { cat application.log && exit 1; }
}

expect() {
    echo "$2"
    [ "$1" = "$2" ] || { echo "The answer is wrong. Expected: $1" && exit 1; }
}

call() {
    curl --silent --show-error --noproxy '*' --max-time 120 -H "Authorization: Bearer $KINGCOBRA_HTTP_TOKEN" "$url$1" "${@:2}"
}

restock() {
    call /inventory/Restock -H 'Idempotency-Key: delivery-1' --json '{"sku":"tea","amount":5}'
}

start
grep -o 'Spring Boot ::.*' application.log
expect '{"free":"5","held":"0"}' "$(restock)"
expect '{"free":"5","held":"0"}' "$(restock)"

echo '{}' >package.json
npm install --silent --ignore-scripts openapi-typescript@7.13.0 openapi-fetch@0.17.0 typescript@5.9.3
call /openapi.json -o openapi.json
npx openapi-typescript openapi.json -o inventory.d.ts
npx tsc --strict --skipLibCheck --target es2022 --module nodenext client.mts
expect $'attempt 1: hold 1\nattempt 2: hold 1\nfree 3, held 2' "$(node client.mjs "$url")"

echo "After SIGTERM and a restart:"
kill $application
wait
start
expect '{"free":"5","held":"0"}' "$(restock)"
expect '{"free":"3","held":"2"}' "$(call '/inventory/StockOf?sku=tea')"

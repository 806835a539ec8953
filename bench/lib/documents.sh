# shellcheck shell=sh disable=SC2154,SC2034
# Serves a published page to a signed-in reader, and the same bytes with nginx; sourced by bench/run --documents.

PAGE_BYTES=100000

start_documents() {
    ORIGINS=0
    share_programs
    make_site_certificate
    mkdir "$work/report"
    # The guide supplies text that compresses as a real page does.
    { echo '<!doctype html><plaintext>' && cat "$root"/docs/guide/*.md; } >"$work/report/index.html"
    truncate -s $PAGE_BYTES "$work/report/index.html"
    echo '{"version": 1, "metadata": {"appmode": "static"}}' >"$work/report/manifest.json"
    tar -czf "$work/bundle.tar.gz" -C "$work/report" index.html manifest.json
    serve_document carrel http "$CARREL_PORT"
    serve_document carrel-tls https "$(tls_port "$CARREL_PORT")"
    start_nginx_for_documents
}

browse() { curl --silent --show-error --fail --insecure --noproxy '*' --cookie "$work/jar" --cookie-jar "$work/jar" "$@"; }
field() { sed -n "s/.*\"$1\":\"\\([^\"]*\\)\".*/\\1/p"; }
connect() { browse -H "Authorization: Key $key" -H 'Content-Type: application/json' "$@"; }

serve_document() { # $1: face, $2: scheme, $3: port
    {
        settings "$3" "$1"
        echo 'publishing: {users: [bench]}'
        [ "$2" = http ] || echo "tls: {certificate: $work/site.crt, key: $work/site.key}"
    } >"$work/$1.yaml"
    taskset -c 1 "$program" up --config "$work/$1.yaml" --end-sessions >"$out/$1.log" 2>&1 &
    carrel_pid="${carrel_pid:-} $!"
    echo $! >"$work/$1.pids"
    echo "127.0.0.1:$3" >"$work/$1.to"
    wait_for "carrel up (see $out/$1.log)" load_at "$1" call --path /health/ready
    portal=$2://localhost:$3
    : >"$work/jar"
    publish_document
    browse -H "Origin: $portal" -d "user=bench&password=$PASSWORD" -o /dev/null "$portal/sign-in"
    url=$(browse --location -H 'Accept: text/html' -H 'Sec-Fetch-Site: none' -H 'Accept-Encoding: gzip' \
        -o "$work/report/index.html.gz" -w '%{url_effective}' "$portal/content/report/")
    gunzip <"$work/report/index.html.gz" | cmp -s - "$work/report/index.html" || die "$url did not return the page"
    host=$(echo "$url" | cut -d/ -f3)
    awk -v host="$host" -v name="${host%:*}" 'index($1, name) { cookies = cookies (cookies ? ";" : "") $6 "=" $7 }
        END { print host, "-", "a", cookies }' "$work/jar" >"$work/$1.routes"
}

publish_document() {
    key=$(browse -u "bench:$PASSWORD" -H 'Content-Type: application/json' -d '{"scopes":["publish"]}' "$portal/api/v1/tokens" | field token)
    item=$portal/__api__/v1/content/$(connect -d '{"name":"report"}' "$portal/__api__/v1/content" | field guid)
    bundle=$(connect --data-binary "@$work/bundle.tar.gz" "$item/bundles" | field id)
    connect -d "{\"bundle_id\":\"$bundle\"}" -o /dev/null "$item/deploy"
    wait_for "the document" connect "$portal/content/report/"
}

# As in Debian's configuration, nginx uses sendfile. It checks no cookie, and gets the compressed file ready-made.
start_nginx_for_documents() {
    mkdir -p "$work/nginx"
    {
        echo "worker_processes 1; daemon off; pid $work/nginx/pid; error_log $work/nginx/error.log error;"
        echo 'events { use epoll; } http { access_log off; keepalive_requests 1000000000;'
        for kind in client_body proxy fastcgi uwsgi scgi; do echo "${kind}_temp_path $work/nginx/$kind;"; done
        echo "ssl_protocols TLSv1.3; ssl_certificate $work/site.crt; ssl_certificate_key $work/site.key;"
        echo "server { listen 127.0.0.1:$NGINX_PORT; listen 127.0.0.1:$(tls_port "$NGINX_PORT") ssl http2;"
        echo "root $work/report; sendfile on; tcp_nopush on; gzip_static on; } }"
    } >"$work/nginx/conf"
    taskset -c 1 "$(command -v nginx || echo /usr/sbin/nginx)" -c "$work/nginx/conf" 2>>"$work/nginx/error.log" &
    master=$!
    started="$started $master"
    echo "127.0.0.1:$NGINX_PORT" >"$work/nginx.to"
    echo "127.0.0.1:$(tls_port "$NGINX_PORT")" >"$work/nginx-tls.to"
    wait_for nginx load_at nginx call --path /manifest.json
    children_of $master | paste -s -d, - | tee "$work/nginx-tls.pids" >"$work/nginx.pids"
}

read_document() { # $1: server, $2: test, $3: seconds; prints a line of JSON
    server=$1 test=$2 page=$work/report/index.html
    case $test in
    plain) set -- http --seconds "$3" --connections 64 --expect "$page" --encodings identity ;;
    gzip) set -- http --seconds "$3" --connections 64 --expect "$page.gz" ;;
    h2) set -- h2 --seconds "$3" --connections 8 --streams 8 --expect "$page.gz" ;;
    esac
    at=$(face_for "$server" "$test")
    load_at "$at" "$@" --path index.html --routes "$work/$(face_for carrel "$test").routes" \
        --cpu "$(cat "$work/$at.pids")" >"$work/one" || die "$server returned an incorrect response in the test $test"
    sed "s/^{\"test\":\"http\"/{\"proxy\":\"$server\",\"test\":\"$test\"/" "$work/one"
}

run_documents() {
    say "warming up"
    for kind in gzip plain h2 h2 gzip plain h2 h2; do read_document carrel $kind "$warm" >/dev/null; done
    order='nginx carrel'
    for round in $(seq "$repeats"); do
        for kind in plain gzip h2; do
            for one in $order; do read_document "$one" $kind "$seconds" >>"$out/raw.jsonl"; done
        done
        order="${order#* } ${order% *}"
        say "round $round of $repeats done"
    done
}

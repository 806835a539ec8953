# The peers, each with 5,000 routes /s/<16 letters>/ to 32 origins on unix sockets; sourced by bench/run.

ROUTES=5000 ORIGINS=32

# $1: host:port, $2: face; prints bench/load's routes. All proxies get the same bytes: the cookie is Carrel's own.
peer_routes() {
    case ${2:-} in *-tls) cookie=$TLS_COOKIE ;; *) cookie=$COOKIE ;; esac
    awk -v host="$1" -v n="$ROTATION" -v cookie="$cookie" "$ID_OF"'
        BEGIN { for (i = 0; i < n; i++) printf "%s /s/%s %c %s\n", host, id_of(i), 48 + i % 32, cookie }' </dev/null
}

# Lines "PREFIX TARGET", for peers that reach origins by TCP
tcp_routes() {
    awk -v n=$ROUTES -v port="$ORIGIN_PORT" "$ID_OF"'
        BEGIN { for (i = 0; i < n; i++) printf "/s/%s http://127.0.0.1:%d\n", id_of(i), port + i % 32 }' </dev/null
}

# Leaves NAME.to (host:port), NAME.pids and NAME.routes (for bench/load) in $work.
face() { # $1: name, $2: port, $3: pids, comma-separated
    echo "127.0.0.1:$2" >"$work/$1.to"
    echo "$3" >"$work/$1.pids"
    peer_routes "127.0.0.1:$2" "$1" >"$work/$1.routes"
}

faces() { # the same, for a peer that also speaks TLS
    face "$@"
    ! wants_tls || face "$1-tls" "$(tls_port "$2")" "$3"
}

# awk: the id of route i, sixteen letters
ID_OF='function id_of(i,   text, k) { text = ""; for (k = 0; k < 16; k++) { text = text sprintf("%c", 97 + (i + k * 7) % 26); if (k % 4 == 3) i = int(i / 26) } return text }'

# A process each, as apps are, and Carrel's sessions: whoever writes to a sleeper pays for waking it.
start_origins() {
    for i in $(seq 0 $((ORIGINS - 1))); do
        taskset -c 0 "$load" serve --mark "$(mark_of "$i")" --unix "$work/o$i" --tcp $((ORIGIN_PORT + i)) &
        started="$started $!"
    done
    for i in $(seq 0 $((ORIGINS - 1))); do wait_for "origin $i" test -S "$work/o$i"; done
}

# Where they can, the peers get Carrel's very sessions: waking a process in a control group of its own costs more.
share_origins() {
    for side in carrel carrel-tls; do
        [ -s "$work/$side.sessions" ] || continue
        i=0
        while read -r id; do
            ln -sf "$work/$side/run/$id/s" "$work/o$i"
            i=$((i + 1))
        done <"$work/$side.sessions"
        return
    done
}

among() { case " $2 " in *" $1 "*) ;; *) return 1 ;; esac; } # $1: a word, $2: a list

start_peers() {
    if among nginx "$proxies" || among nginx-buffered "$proxies"; then start_nginx; fi
    if among haproxy "$proxies"; then start_haproxy; fi
    if among chp "$proxies"; then start_chp; fi
    if among undertow "$proxies"; then start_undertow; fi
}

# ---- nginx: one worker, epoll, keep-alive to the origins; buffering off, as server-sent events need
start_nginx() { # $1: other cores than 1
    port=$NGINX_PORT
    mkdir -p "$work/nginx"
    {
        echo "worker_processes 1; daemon off; pid $work/nginx/pid; error_log $work/nginx/error.log error;"
        [ "$(id -u)" -ne 0 ] || echo "user root;"
        echo "events { use epoll; worker_connections 15000; }"
        echo "http { access_log off; client_body_temp_path $work/nginx/body; proxy_temp_path $work/nginx/proxy;"
        echo "fastcgi_temp_path $work/nginx/f; uwsgi_temp_path $work/nginx/u; scgi_temp_path $work/nginx/s;"
        echo "keepalive_requests 1000000000; keepalive_timeout 1h; tcp_nodelay on; map_hash_max_size 16384; map_hash_bucket_size 128;"
        echo 'map $http_upgrade $connection_header { default upgrade; "" ""; }'
        i=0
        while [ $i -lt $ORIGINS ]; do
            echo "upstream o$i { server unix:$work/o$i; keepalive 256; keepalive_requests 1000000000; keepalive_timeout 1h; }"
            i=$((i + 1))
        done
        echo 'map $sid $origin { default "";'
        awk -v n=$ROUTES -v origins=$ORIGINS "$ID_OF"'BEGIN { for (i = 0; i < n; i++) printf "%s o%d;\n", id_of(i), i % origins }' </dev/null
        echo '}'
        nginx_server "$port" off
        nginx_server "$((port + 1))" on
        if wants_tls; then
            echo "ssl_protocols TLSv1.3; ssl_certificate $work/site.crt; ssl_certificate_key $work/site.key;"
            nginx_server "$(tls_port "$port") ssl http2" off
        fi
        echo '}'
    } >"$work/nginx/conf"
    taskset -c "${1:-1}" "$(command -v nginx || echo /usr/sbin/nginx)" -c "$work/nginx/conf" 2>>"$work/nginx/error.log" &
    master=$!
    started="$started $master"
    wait_for nginx "$load" call --to "127.0.0.1:$port" --path "/s/$(first_id)/"
    pids="$master,$(tr -s ' ' , <"/proc/$master/task/$master/children" | sed 's/,$//')"
    faces nginx "$port" "$pids"
    face nginx-buffered $((port + 1)) "$pids" # the same worker
}

nginx_server() { # $1: port and what it speaks, $2: proxy_buffering
    cat <<END
server { listen 127.0.0.1:$1 backlog=4096;
  location ~ ^/s/(?<sid>[a-z2-7]+)(?<rest>/.*)\$ {
    proxy_pass http://\$origin\$rest\$is_args\$args;
    proxy_http_version 1.1; proxy_buffering $2; proxy_read_timeout 1h; proxy_send_timeout 1h;
    proxy_set_header Host \$http_host;
    proxy_set_header Upgrade \$http_upgrade; proxy_set_header Connection \$connection_header;
    proxy_set_header X-Forwarded-For \$proxy_add_x_forwarded_for;
    proxy_set_header X-Forwarded-Proto \$scheme; proxy_set_header X-Forwarded-Host \$http_host;
    proxy_set_header X-Forwarded-Prefix /s/\$sid;
  }
}
END
}

# ---- HAProxy: one thread, map of 5,000, connections to the origins shared and kept
start_haproxy() {
    port=$HAPROXY_PORT
    mkdir -p "$work/haproxy"
    awk -v n=$ROUTES "$ID_OF"'BEGIN { for (i = 0; i < n; i++) printf "%s o%d\n", id_of(i), i % 32 }' </dev/null >"$work/haproxy/map"
    {
        cat <<END
global
  nbthread 1
  maxconn 8000
  log stdout format raw local0 emerg
defaults
  mode http
  timeout connect 5s
  timeout client 1h
  timeout server 1h
  timeout tunnel 1h
  timeout http-keep-alive 1h
  option http-keep-alive
  http-reuse always
END
        haproxy_frontend http "$port"
        ! wants_tls || haproxy_frontend https "$(tls_port "$port") ssl crt $work/site.pem ssl-min-ver TLSv1.3 alpn h2,http/1.1"
        i=0
        while [ $i -lt $ORIGINS ]; do
            printf 'backend o%d\n  server s unix@%s pool-purge-delay 1h\n' $i "$work/o$i"
            i=$((i + 1))
        done
    } >"$work/haproxy/conf"
    taskset -c 1 "$(command -v haproxy || echo /usr/sbin/haproxy)" -db -f "$work/haproxy/conf" >"$work/haproxy/log" 2>&1 &
    started="$started $!"
    faces haproxy "$port" "$!"
    wait_for HAProxy "$load" call --to "127.0.0.1:$port" --path "/s/$(first_id)/"
}

haproxy_frontend() { # $1: scheme, $2: port and what it speaks
    cat <<END
frontend $1
  bind 127.0.0.1:$2 backlog 4096
  http-request set-var(txn.prefix) path,field(3,/)
  http-request set-header X-Forwarded-Prefix /s/%[var(txn.prefix)]
  http-request set-header X-Forwarded-Proto $1
  http-request set-header X-Forwarded-Host %[req.hdr(host)]
  option forwardfor
  http-request set-path %[path,regsub(^/s/[a-z2-7]+,)]
  use_backend %[var(txn.prefix),map($work/haproxy/map)]
END
}

# ---- configurable-http-proxy: has no unix sockets towards its targets, so it gets TCP
start_chp() {
    port=$CHP_PORT
    taskset -c 1 node "$chp" --ip 127.0.0.1 --port "$port" --api-ip 127.0.0.1 --api-port $((port + 1)) \
        --no-include-prefix --log-level error >"$work/chp.log" 2>&1 &
    started="$started $!"
    face chp "$port" "$!"
    wait_for configurable-http-proxy "$load" call --to "127.0.0.1:$((port + 1))" --path /api/routes
    tcp_routes | node "$root/bench/lib/chp-routes.js" $((port + 1)) || die "configurable-http-proxy took no routes"
    "$load" call --to "127.0.0.1:$port" --path "/s/$(first_id)/" >/dev/null || die "configurable-http-proxy does not answer"
}

first_id() { awk "$ID_OF"'BEGIN { print id_of(0) }' </dev/null; }

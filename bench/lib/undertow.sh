# shellcheck shell=sh disable=SC2154
# Undertow, the server of ShinyProxy, as a peer; sourced by bench/run. The proxy is UndertowProxy.java.

UNDERTOW_VERSION=2.4.4.Final

# One version, with what it needs, outside the tree
install_undertow() {
    undertow=$cache/undertow-$UNDERTOW_VERSION
    [ ! -d "$undertow/lib" ] || return 0
    [ "$install" = yes ] || return 1
    say "fetching Undertow $UNDERTOW_VERSION with Maven: the server of ShinyProxy"
    mkdir -p "$undertow"
    cat >"$undertow/pom.xml" <<END
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.carrel</groupId><artifactId>bench-peer</artifactId><version>0</version>
  <dependencies>
    <dependency><groupId>io.undertow</groupId><artifactId>undertow-core</artifactId><version>$UNDERTOW_VERSION</version></dependency>
  </dependencies>
</project>
END
    mvn -B -ntp -f "$undertow/pom.xml" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$undertow/fetched" \
        >"$out/undertow-mvn.log" 2>&1 && mv "$undertow/fetched" "$undertow/lib"
}

# It has no unix sockets towards its targets, so it gets TCP. Java's own choice of flags, as ShinyProxy's image has it.
start_undertow() {
    "$jdk/bin/javac" -proc:none -cp "$undertow/lib/*" -d "$work/undertow" "$root/bench/lib/UndertowProxy.java" ||
        die "bench/lib/UndertowProxy.java does not compile"
    tcp_routes >"$work/undertow/routes"
    set -- "$work/undertow/routes" "$UNDERTOW_PORT"
    if wants_tls; then
        openssl pkcs12 -export -in "$work/site.pem" -passout pass: -out "$work/undertow/site.p12"
        set -- "$@" "$(tls_port "$UNDERTOW_PORT")" "$work/undertow/site.p12"
    fi
    taskset -c 1 "$jdk/bin/java" -cp "$work/undertow:$undertow/lib/*" UndertowProxy "$@" >"$out/undertow.log" 2>&1 &
    started="$started $!"
    faces undertow "$UNDERTOW_PORT" "$!"
    echo "$!" >"$work/undertow.jvm"
    wait_for "Undertow (see $out/undertow.log)" load_at undertow call --path "/s/$(first_id)/"
}

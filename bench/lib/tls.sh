# shellcheck shell=sh disable=SC2154
# TLS towards browsers; sourced by bench/run. A proxy NAME that speaks it has a second face, NAME-tls, on a port of its own.

# shellcheck disable=SC2034
TLS_TESTS='https h2 wss handshake resumed'

wants_tls() {
    for wanted in $tests; do ! among "$wanted" "$TLS_TESTS" || return 0; done
    return 1
}

tls_port() { echo $(($1 + 10)); } # $1: the port of the plain face

# One for all: ECDSA with P-256. Carrel reads it without the rights of root; it is worth nothing after the run.
make_site_certificate() {
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 -subj /CN=bench \
        -addext subjectAltName=IP:127.0.0.1 -keyout "$work/site.key" -out "$work/site.crt" 2>"$work/openssl.log" ||
        die "no certificate: $(cat "$work/openssl.log")"
    chmod 644 "$work/site.key"
    cat "$work/site.crt" "$work/site.key" >"$work/site.pem"
}

# bench/load at a face. $1: the face, $2: the verb, then its options
load_at() (
    face=$1 verb=$2
    shift 2
    case $face in *-tls) set -- --tls "$work/site.crt" "$@" ;; esac
    exec taskset -c 0 "$load" "$verb" --to "$(to "$face")" "$@"
)

# Shared by `setup` and `tutorial`: a package mirror, a certificate authority and the users' browsers.
# The caller loads system.sh first, and sets $work, a directory for temporary files.
# shellcheck shell=sh disable=SC2154  # system.sh sets the other variables
: "${work:?}"
portal=r.lab.example
password=three-quiet-desks
authority=$work/acme.crt # the only root certificate that the browsers trust

# ---- the mirror
in_chroot() { # directory command
    root=$1
    shift
    chroot "$root" env PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive "$@" </dev/null
}

# Downloads the packages and what Carrel's package needs, installs nothing, and makes it the system's only source.
make_mirror() { # packages
    packages=$system/srv/mirror downloads=$place/$suite.packages
    mkdir -p "$downloads" "$packages/partial" && cp -al "$downloads/." "$packages/" || return 1
    in_chroot "$system" apt-get update || return 1
    set -- -y --download-only -o Dir::Cache::archives=/srv/mirror --no-install-recommends "$@"
    in_chroot "$system" apt-get install "$@" "/root/${deb##*/}" rsync || return 1
    find "$packages" -name '*.deb' ! -name 'carrel_*' -links 1 -exec ln -f -t "$downloads" {} +
    for file in "$downloads"/*.deb; do
        # apt cannot read a mirror's file if its name contains a percent sign
        sum=$(sha256sum <"$file" | cut -d' ' -f1)
        ln -f "$file" "$packages/$sum.deb"
        dpkg-deb -f "$file"
        printf 'Filename: ./%s.deb\nSize: %s\nSHA256: %s\n\n' "$sum" "$(wc -c <"$file")" "$sum"
    done >"$packages/Packages"
    echo 'deb [trusted=yes] file:/srv/mirror ./' >"$system/etc/apt/sources.list"
    rm -r "$system/var/lib/apt/lists"
}

# ---- the certificate authority
# Runs a program of this machine in the system's network. The program ends with the system.
in_network() { nsenter --target "$(pgrep -P "$machine")" --net --pid env -i "PATH=$PATH" "$@"; }

self_signed() { # path-without-suffix address
    openssl req -x509 -days 2 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$1.key" -out "$1.crt" \
        -subj "/CN=$2" -addext "subjectAltName=IP:$2"
}

# Starts Pebble, and a DNS server in which every name has the address. $use_pebble becomes the flags for `carrel setup`.
start_pebble() { # address
    self_signed "$work/pebble" "$1" && install -m 644 "$work/pebble.crt" "$system/srv/" || return 1
    cat >"$work/pebble.json" <<EOF
{"pebble": {"listenAddress": "$1:14000", "managementListenAddress": "127.0.0.1:15000", "httpPort": 80,
            "certificate": "$work/pebble.crt", "privateKey": "$work/pebble.key"}}
EOF
    in_network pebble-challtestsrv -dns01 127.0.0.1:8053 -management 127.0.0.1:8055 -defaultIPv4 "$1" -defaultIPv6 '' \
        -http01 '' -https01 '' -tlsalpn01 '' >"$work/dns.log" 2>&1 &
    in_network PEBBLE_VA_NOSLEEP=1 pebble -config "$work/pebble.json" -dnsserver 127.0.0.1:8053 >"$work/pebble.log" 2>&1 &
    # shellcheck disable=SC2034  # used by the callers
    use_pebble="--acme-directory https://$1:14000/dir --acme-ca-file /srv/pebble.crt"
    until_true 60 'Pebble responds' client -k -o "$authority" https://127.0.0.1:15000/roots/0
}

# ---- the users
# curl in the system's network, where every host name leads to the server.
client() { in_network curl -q -fsS --max-time 60 --connect-to ::127.0.0.1: "$@"; }
browse() { # user curl-arguments
    cookies=$work/$1.cookies
    shift
    client -L --cacert "$authority" -b "$cookies" -c "$cookies" -H 'Accept: text/html' "$@"
}
submit() { # user path form
    browse "$1" -o /dev/null -H "Origin: https://$portal" -d "$3" "https://$portal$2"
}

is_trusted() { browse nobody "https://$portal/sign-in"; }
accept_invitation() { # user link
    browse "$1" -o /dev/null "$2" && submit "$1" /invitation "code=${2##*code=}&password=$password"
}
account_of() { client --cacert "$authority" -b "$work/$1.cookies" "https://$portal/api/v1/me"; }
sign_in() { # user
    rm -f "$work/$1.cookies"
    submit "$1" /sign-in "user=$1&password=$password" && says "\"user\":\"$1\"" account_of "$1"
}
shows_app() { # user app text
    browse "$1" -o "$work/app.html" -w '%{url_effective}' "https://$portal/app/$2" >"$work/app.url" && grep -F "$3" "$work/app.html"
}
opens_app() { until_true 120 'the app responds' shows_app "$@"; }

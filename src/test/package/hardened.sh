# The steps that turn `tutorial` into the scenario `tutorial-hardened`: temporary directories with noexec, nscd, and a
# host that only an HTTP proxy can reach. The caller loads system.sh, outside.sh and course.sh first.
# shellcheck shell=sh disable=SC2154  # the files of this directory share their variables

# Only the proxy knows the repository's host. Python's file server stands in for the proxy: it takes the whole URL of a
# request for a path.
harden() {
    # shellcheck disable=SC2034  # used by the caller
    repository=http://packages.lab.example
    it 'the proxy has an R repository' make_r_repository "$work/proxy/http:/packages.lab.example"
    in_network python3 -m http.server --bind 127.0.0.1 --directory "$work/proxy" 3128 >"$work/proxy.log" 2>&1 &
    it 'nscd can be installed' inside \
        sh -c 'apt-get update && apt-get install -y --no-install-recommends nscd && systemctl start nscd'
    it 'nscd runs' until_true 30 'nscd has its socket' inside test -S /run/nscd/socket
    for directory in /tmp /var/tmp /dev/shm; do
        it "$directory is mounted with noexec" inside mount -t tmpfs -o noexec,nosuid,nodev,mode=1777 tmpfs "$directory"
    done
}

set_proxy() {
    echo http_proxy=http://127.0.0.1:3128 >>"$system/etc/default/carrel"
    it 'Carrel restarts with the proxy' inside systemctl restart carrel
    it 'Carrel has its local socket' until_true 120 'a local command works' inside carrel nodes
}

add_probe_user() { echo "$password" | inside carrel user add cleo --password && sign_in cleo; }
has_alert() { client --cacert "$authority" -b "$work/alice.cookies" "https://$portal/api/v1/troubles" | grep -F "$1"; }
has_no_host_warning() { ! grep -E 'noexec|no user name|cannot load' "$place/said"; }

check_hardened_host() {
    probe=$system/etc/carrel/apps/probe
    mkdir -m 700 "$probe"
    cat >"$probe/app.R" <<'R'
user <- system("id -un", intern = TRUE)
page <- readLines("http://packages.lab.example/src/contrib/PACKAGES", warn = FALSE)
shiny::shinyApp(shiny::h1(paste(user, any(page == "Package: answer"))), function(input, output) NULL)
R
    it 'an unreadable app raises an alert' until_true 60 'the alert appears' has_alert 'chmod -R o+rX /etc/carrel/apps/probe'
    chmod -R o+rX "$probe"
    it 'cleo signs in' add_probe_user
    it "cleo's session has her name, and uses the proxy" opens_app cleo probe '<h1>cleo TRUE</h1>'
    it 'a hot restart works' inside systemctl reload carrel
    it 'carrel check finds no error' says ' 0 errors' inside carrel check
    it 'carrel check has no warning about the host' has_no_host_warning
    rm -r "$probe"
}

# shellcheck shell=sh disable=SC2154,SC2034  # the files of this directory share their variables
# Lists and runs the long scenarios, and provides what they need.

# shellcheck source=src/test/runner/scenarios.sh
. "$ROOT/src/test/runner/scenarios.sh"
# shellcheck source=src/test/runner/release.sh
. "$ROOT/src/test/runner/release.sh"

KEYCLOAK_VERSION=26.4.0
KEYCLOAK_START_SECONDS=300
CLUSTERS=/var/tmp
# The directory of a cluster that several scenarios of a series use. The first one starts it, and the series stops it.
SHARED_CLUSTER=${CARREL_TEST_SHARED_CLUSTER:-}
unset CARREL_TEST_SHARED_CLUSTER # A Carrel that inherited this variable would warn about an unknown setting.

list_scenarios() {
    echo 'Run a scenario with:        ./carrel test --long NAME [--small] [KEY=VALUE]...'
    echo 'Run the release check with: ./carrel test --long all|GROUP... [--jobs=N] [KEY=VALUE]...'
    echo
    describe_scenarios
    describe_groups
}

describe_scenarios() {
    awk '/^scenario_[a-z0-9_]+\(\)/ {
            name = substr($1, 10, length($1) - 11); gsub(/_/, "-", name)
            printf "  %-22s %s\n", name, substr(previous, 3)
        }
        { previous = $0 }' "$ROOT/src/test/runner/scenarios.sh"
}

# Sets `scenario` and `function`.
find_scenario() { # $1: name
    scenario=$1
    for pair in $MERGED; do
        [ "${pair%:*}" = "$1" ] || continue
        scenario=${pair#*:}
        say "$1 is part of the scenario $scenario"
    done
    function=scenario_$(printf %s "$scenario" | tr - _)
    if [ "$(command -v "$function")" != "$function" ]; then
        die "there is no long scenario named \"$scenario\"; ./carrel test --long lists them"
    fi
}

typed_parameters() { printf %s "$parameters" | sed 's/-Dcarrel\.//g'; }

# Prints the value of a parameter, or nothing.
parameter() { printf %s "$parameters" | sed -n "s/.* -Dcarrel[.]$1=\\([^ ]*\\).*/\\1/p"; } # $1: key

# A series (series.sh) has already installed the common packages and built everything.
is_in_series() { [ -n "$SERIES_LOGS" ]; }

run_scenario() { # $1: name
    find_scenario "$1"
    require_all=yes cluster='' tags=''
    repeat_arguments="--long $scenario${small:+ --small}$(typed_parameters)"
    CACHE=$(cache_directory "$ROOT")
    mkdir -p "$CACHE"
    is_in_series || need_packages_of full
    start_run
    "$function"
    show_figures
    finish_run
}

size() { if [ -z "$small" ]; then echo "$1"; else echo "$2"; fi; } # $1: the full size, $2: the smallest

# Succeeds unless the parameter `only` lists other parts of the scenario.
wants_part() { # $1: name
    case $parameters in *' -Dcarrel.only='*) ;; *) return 0 ;; esac
    parts=${parameters##* -Dcarrel.only=}
    case ,${parts%% *}, in *,"$1",*) ;; *) return 1 ;; esac
}

# Runs test classes one after the other.
junit() { # $1: classes, separated by commas; then KEY=VALUE for the system properties `carrel.KEY`
    classes=$1
    shift
    for property; do
        set -- "$@" "-Dcarrel.$property"
        shift
    done
    run_junit 1 "$tags" "$classes" "-Dcarrel.scenario=$scenario" "-Dcarrel.timings=$(size true false)" "$@"
}

# Runs `junit` without the methods that the full tier runs in the same way.
only_long() {
    tags=long
    "$@"
    tags=''
}

# Runs a script as one test.
script() {
    log=$RESULTS/${1##*/}.log
    trap 'exit 130' INT TERM # waits until the script has cleaned up
    say "running $1; its output goes to ${log#"$ROOT"/}"
    if "$@" >"$log" 2>&1 </dev/null; then outcome=passed; else outcome=failed; fi
    tail -n "$MAX_LOG_LINES" "$log" >"$RESULTS/last-lines.txt"
    printf '%s\t%s\t-\tlast-lines.txt\n' "$outcome" "${1##*/}" >>"$RESULTS/results.tsv"
}

need_root() { is_root || die "the scenario $scenario must be run as root"; }

# The releases to upgrade from, newest first. The variable CARREL_TEST_RELEASE selects others.
RELEASES=${CARREL_TEST_RELEASE:-7f3c8ddc 16089a64 c597d6f5}

# Runs a command once for each release, or with --small only for the newest one.
from_each_release() { # the command, which gets from=DIRECTORY as its last argument
    for release in $(size "$RELEASES" "${RELEASES%% *}"); do
        build_release "$ROOT" "$release"
        "$@" "from=$older"
        keep_class_logs "$release"
    done
}

# Runs a command once for each bug in src/test/sim/mutants/faults, or for the one that the parameter `planted` names.
# The bug is planted in a copy of the last commit.
with_each_planted_bug() { # the command, which also gets from=DIRECTORY, faults=FAULT and expect=VIOLATION
    need_packages patch
    selected=$(parameter planted)
    bugs=$ROOT/src/test/sim/mutants/faults
    [ "$selected" = all ] || [ -f "$bugs/$selected.patch" ] || die "there is no bug named \"$selected\" in $bugs"
    for bug in "$bugs"/*.patch; do
        bug_name=$(basename "$bug" .patch)
        [ "$selected" = all ] || [ "$selected" = "$bug_name" ] || continue
        say "planting the bug $bug_name"
        rm -rf "$CACHE/planted"
        mkdir "$CACHE/planted"
        git -C "$ROOT" archive HEAD | tar -x -C "$CACHE/planted"
        patch -s -d "$CACHE/planted" -p1 <"$bug" || die "the patch $bug_name no longer applies"
        "$CACHE/planted/carrel" build
        found_by=$(sed -n 's/^Found by the fault //p' "$bug")
        "$@" "from=$CACHE/planted" "faults=${found_by%%:*}" "expect=${found_by#*: }"
        keep_class_logs "$bug_name"
    done
}

# The next run of the same classes overwrites their logs.
keep_class_logs() { # $1: the name of this run
    for log in "$CLASS_LOGS"/*Test-output.txt; do
        [ ! -f "$log" ] || cp "$log" "${log%-output.txt}-$1-output.txt"
    done
}

need_parameter() { # $1: key, $2: what to supply
    case $parameters in *" -Dcarrel.$1="*) return 0 ;; esac
    die "the scenario $scenario needs the parameter $1=..., which is $2"
}

need_conda() { # $1: directory in the cache; then packages of conda-forge
    environment=$CACHE/$1
    shift
    locked "$environment" create_conda_environment "$@"
}

create_conda_environment() {
    # The history is written last, so an interrupted installation has none.
    [ ! -s "$environment/conda-meta/history" ] || return 0
    have micromamba || die "the scenario $scenario installs $* from conda-forge; install micromamba first"
    rm -rf "$environment"
    with_progress "installing $* from conda-forge" "$RESULTS/conda.log" \
        micromamba create -y -q -p "$environment" --override-channels -c conda-forge "$@"
}

# Only the guest unpacks these packages, because installing them would start an NFS server on this machine.
need_nfs_server() {
    need_packages libnsl2 libwrap0
    ! has_file "$CACHE"/nfs-server/nfs-kernel-server_*.deb || return 0
    mkdir -p "$CACHE/nfs-server"
    with_progress 'downloading the NFS server' "$RESULTS/nfs.log" \
        env --chdir="$CACHE/nfs-server" apt-get -q download kmod nfs-common nfs-kernel-server
}

# Unpacks the pebble of Debian 13, which offers renewal information. The system's package lists stay unchanged.
need_newer_pebble() {
    [ ! -d "$CACHE/pebble" ] || return 0
    # shellcheck disable=SC2016  # apt expands this
    mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep -m 1 '/debian[/.]') ||
        die "the scenario $scenario needs a Debian mirror among the sources of apt"
    download=$(mktemp -d "$CACHE/pebble.XXXXXX")
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg target=Packages] $mirror trixie main" >"$download/sources.list"
    set -- env --chdir="$download" apt-get -q -o "Dir::Etc::SourceList=$download/sources.list" -o Dir::Etc::SourceParts=- \
        -o "Dir::State::Lists=$download/lists" -o "Dir::Cache=$download"
    mkdir "$download/lists"
    with_progress 'reading the package list of Debian 13' "$RESULTS/pebble.log" "$@" update
    with_progress 'downloading pebble' "$RESULTS/pebble.log" "$@" download pebble/trixie
    dpkg-deb --extract "$download"/pebble_*.deb "$download/files"
    mv "$download/files/usr/bin" "$CACHE/pebble"
    rm -rf "$download"
}

# Installs moto, and lets `junit` run its tests in a network without a route out, as it does for a cluster.
need_moto() {
    need_root
    need_conda moto moto=5.1.22
    cluster=$RESULTS/isolated
    install -D /dev/stdin "$cluster/bin/java" <<END
#!/bin/sh
exec "$ROOT/src/test/moto/isolate" "$JAVA_HOME/bin/java" "\$@"
END
}

need_rstudio() {
    need_parameter rstudio 'the path of rserver. Install RStudio Server from Posit first; no package registry has it'
}

# Installs the real editors, and runs a command with their paths as further arguments. The parameter `editors` selects
# from jupyterlab, notebook, vscode and rstudio.
with_editors() {
    need_root
    if [ -z "$(parameter editors)$(parameter rstudio)" ]; then
        say 'leaving out RStudio; to include it, supply rstudio=PATH_OF_RSERVER'
        set -- "$@" editors=jupyterlab,notebook,vscode
    fi
    need_packages node-xterm python3-ipykernel python3-pip r-base-dev r-recommended
    need_conda code-server code-server
    "$@" "workbench=$CACHE/workbench" "vscode=$CACHE/code-server/bin/code-server"
}

follow_tutorial() { # the arguments of the script, after its directory
    need_dist
    need_packages pebble python3-websocket
    need_conda micromamba micromamba
    export MICROMAMBA="$CACHE/micromamba/bin/micromamba"
    script src/test/package/tutorial "$CACHE/debian" "$@"
}

# Debian 12 has no renv. The package has no compiled code, so the system's R can load it.
need_renv() { need_conda renv --no-deps 'r-renv=1.0.7=r42*'; }

# Installs marimo without its dependency loro, which serving a notebook does not need and which some mirrors lack.
need_marimo() {
    need_conda kinds-marimo python=3.13 pip click docutils itsdangerous jedi markdown msgspec narwhals packaging psutil \
        pygments pymdown-extensions pyyaml starlette tomlkit uvicorn websockets
    [ ! -x "$environment/bin/marimo" ] || return 0
    address=$(micromamba search --json --override-channels -c conda-forge 'marimo=0.20.2=py313*' |
        sed -n 's/.*"url": "\(.*\)".*/\1/p' | head -n 1)
    with_progress 'installing marimo from conda-forge' "$RESULTS/conda.log" micromamba install -y -q -p "$environment" "$address"
}

# Installs pins for R and Python, with the dependencies of vetiver.
need_pins() {
    need_conda clients/pins-r r-pins r-rsconnect r-butcher r-hardhat r-readr r-plumber r-shiny r-rmarkdown
    need_conda clients/pins-python python=3.12 pip pins aiohttp rsconnect-python scikit-learn fastapi uvicorn \
        nest-asyncio python-dotenv plotly pip-tools httpx setuptools-scm
}

# Installs vetiver from its source, because some mirrors of conda-forge lack these packages.
need_vetiver() {
    need_pins
    for project in rstudio/bundle@v0.1.3 r-lib/cereal@v0.1.0 meztez/rapidoc@12181fe rstudio/vetiver-r@v0.2.7; do
        need_from_github clients/pins-r "$project" R CMD INSTALL
    done
    # Version 1.28.2 from conda-forge lacks the module rsconnect.subprocesses, which vetiver imports.
    for project in posit-dev/rsconnect-python@1.28.2 rstudio/vetiver-python@v0.2.6; do
        need_from_github clients/pins-python "$project" pip install --no-deps --no-build-isolation --force-reinstall
    done
}

# The parameter `github` or CARREL_TEST_GITHUB can name a mirror, or a directory that has the clones as OWNER/NAME.
need_from_github() { # $1: conda environment, $2: OWNER/NAME@REVISION; then the command that installs a directory
    environment=$CACHE/$1 project=$2 github=$(parameter github)
    shift 2
    [ ! -f "$environment/.${project#*/}" ] || return 0
    checkout=$(mktemp -d)
    with_progress "downloading $project" "$RESULTS/github.log" \
        git clone -q "${github:-https://github.com}/${project%@*}" "$checkout"
    git -C "$checkout" checkout -q "${project#*@}"
    # rsconnect refuses to publish an app with an R package that names no repository.
    [ ! -f "$checkout/DESCRIPTION" ] || echo 'Repository: CRAN' >>"$checkout/DESCRIPTION"
    with_progress "installing $project" "$RESULTS/github.log" env "PATH=$environment/bin:$PATH" "$@" "$checkout"
    rm -rf "$checkout"
    touch "$environment/.${project#*/}"
}

# Puts the Pythons and the Quarto of the scenario published-kinds where Carrel looks for them, until the run ends.
link_into_opt() {
    trap 'rm -rf /opt/python/carrel-tests /opt/python/carrel-tests-marimo /opt/quarto/carrel-tests' EXIT
    mkdir -p /opt/python /opt/quarto/carrel-tests/bin
    ln -sfn "$CACHE/kinds-python" /opt/python/carrel-tests
    ln -sfn "$CACHE/kinds-marimo" /opt/python/carrel-tests-marimo
    # Quarto from conda finds its parts through variables that its activation scripts set.
    cat >/opt/quarto/carrel-tests/bin/quarto <<END
#!/bin/bash
export CONDA_PREFIX="$CACHE/kinds-quarto"
for script in "\$CONDA_PREFIX"/etc/conda/activate.d/*.sh; do . "\$script"; done
exec "\$CONDA_PREFIX/bin/quarto" "\$@"
END
    chmod 755 /opt/quarto/carrel-tests/bin/quarto
}

need_dist() {
    need_root
    need_packages debootstrap
    if is_in_series; then locked "$SERIES/.dist" dist_once; else "$ROOT/carrel" dist; fi
}

dist_once() {
    [ -f "$SERIES/.dist" ] || "$ROOT/carrel" dist || exit # `set -e` is off in `need_dist && ...`
    touch "$SERIES/.dist"
}

# Starts Keycloak from Maven Central, sets `keycloak_url`, and stops it when the run ends.
start_keycloak() {
    keycloak_home=$CACHE/keycloak-$KEYCLOAK_VERSION keycloak_url=http://localhost:18080
    [ -d "$keycloak_home" ] || with_progress 'downloading Keycloak' "$RESULTS/keycloak.log" mvn -B -ntp dependency:unpack \
        "-Dartifact=org.keycloak:keycloak-quarkus-dist:$KEYCLOAK_VERSION:zip" "-DoutputDirectory=$CACHE" \
        -Dmdep.overWriteReleases=true
    # Its script starts a JVM and waits for it, so both get a process group that can be stopped as a whole.
    KC_BOOTSTRAP_ADMIN_USERNAME=root KC_BOOTSTRAP_ADMIN_PASSWORD=root setsid sh "$keycloak_home/bin/kc.sh" start-dev \
        --http-host=127.0.0.1 "--http-port=${keycloak_url##*:}" --http-management-port=19000 >"$RESULTS/keycloak.log" 2>&1 &
    keycloak=$!
    trap 'kill -TERM "-$keycloak" 2>/dev/null' EXIT
    say 'waiting for Keycloak; its first start takes about two minutes'
    waited=0
    until curl -sf "$keycloak_url/realms/master" >/dev/null; do
        if [ $((waited += 1)) -gt "$KEYCLOAK_START_SECONDS" ] || ! kill -0 "$keycloak" 2>/dev/null; then
            show_log 'Keycloak did not start' "$RESULTS/keycloak.log"
            exit 1
        fi
        sleep 1
    done
}

# Starts real engines (src/test/engines), and sets `cluster` to their directory. Until `stop_cluster` or the end of the
# run, `junit` runs its tests on the cluster's control machine.
start_cluster() { # kubernetes, slurm or both
    need_root
    need_packages jq openssl dnsmasq-base
    for engine; do
        case $engine in
        kubernetes)
            need_packages containerd runc containernetworking-plugins
            need_conda kubernetes etcd kubernetes-helm kubernetes-client=1.34 kubernetes-node=1.34 kubernetes-server=1.34
            ;;
        slurm)
            need_packages slurm-client slurmctld slurmd slurmdbd munge mariadb-server environment-modules
            need_conda apptainer apptainer
            ;;
        *) die "there is no engine named \"$engine\"; use kubernetes or slurm" ;;
        esac
    done
    cluster=${SHARED_CLUSTER:-$(new_cluster_path)}
    trap stop_cluster EXIT
    [ ! -x "$cluster/bin/java" ] || return 0
    with_progress "starting $*" "$RESULTS/cluster.log" "$ROOT/src/test/engines/cluster" start "$cluster" "$@"
    # Only the test JVM enters the cluster, because the runner may need the network.
    install -D /dev/stdin "$cluster/bin/java" <<END
#!/bin/sh
exec "$ROOT/src/test/engines/cluster" run "$cluster" "$JAVA_HOME/bin/java" "\$@"
END
}

new_cluster_path() { mktemp -u "$CLUSTERS/carrel.XXXXXX"; }

# Runs a command in a cluster of each engine, or only of the one that the parameter `engine` names.
on_each_engine() { # the command, which gets engine=NAME as its last argument
    "$ROOT/carrel" build
    selected=$(parameter engine)
    for each_engine in ${selected:-kubernetes slurm}; do
        start_cluster "$each_engine"
        "$@" "engine=$each_engine"
        stop_cluster
        keep_class_logs "$each_engine"
    done
}

stop_cluster() {
    [ -d "$cluster" ] || return 0
    mkdir -p "$RESULTS/cluster"
    (cd "$cluster" && cp -r --parents ./*/log "$RESULTS/cluster") || say 'could not copy all logs of the cluster'
    [ -n "$SHARED_CLUSTER" ] || "$ROOT/src/test/engines/cluster" stop "$cluster"
    cluster=''
}

# Scenarios that measure something print their figures to the class log.
show_figures() {
    for log in "$CLASS_LOGS"/*-output.txt; do
        [ ! -s "$log" ] || say "output and figures: ${log#"$ROOT"/}"
    done
}

# shellcheck shell=sh disable=SC2034  # the files of this directory share their variables
# The tables that define the release check, `./carrel test --long all` (ADR 163).

# group | its parts, in the order in which they run
# A part is a scenario. Consecutive parts of the form SCENARIO@ENGINE share one cluster of that engine, so they must not
# change the cluster's configuration.
RELEASE_GROUPS='administration|demo alert-mail revisions effective-settings join-start cluster-restore load-history ledger
teaching|lecturer assignments end-of-term jobs-page packages
files|my-files file-faults large-files zip-limits group-folders disk-quota disk-reserve
published-apps|git-branches public-apps owner-page published-in-use published-packages published-kinds
apis|api-processes published-apis api-pages
reports|scheduled-report schedule-page report-outputs report-email readers
clients|publishing-clients pins browsers shiny-versions
services|keycloak active-directory certificate-renewal ec2-contract
editor-contracts|editors editor-settings editor-tools
editors-in-use|ordinary-week workbench jupyterlab vscode rstudio-class rstudio-drain
faults|starter-sleep membership power-cut machine-faults random-faults
older-releases|upgrades upgrade-from-release downgrade content-keys forgotten-password documents mixed-parameters
memory|swap sleep full-node
scale|visitors class-start cluster-burst large-lists growth university balance
containers|container-image container-kinds
on-kubernetes|kubernetes kubernetes-contract engine-churn@kubernetes engine-jobs@kubernetes engine-overhead@kubernetes kubernetes-guide@kubernetes
on-slurm|slurm slurm-contract engines-mixed engine-churn@slurm engine-jobs@slurm engine-overhead@slurm slurm-hot-restart@slurm
booted-linux|booted-service booted-swap booted-nfs
sources|workflow feature-removal fuzz
installation|package tutorial tutorial-hardened setup from-jupyterhub arm64'

# Software from outside Maven Central, Debian, npm and conda-forge. The release check passes without it.
# parameter | its value | the scenarios that need it | the scenarios of the groups above that check more with it
EXTERNAL='rstudio|PATH_OF_RSERVER|rstudio|editors editor-settings editor-tools ordinary-week rstudio-class rstudio-drain
blastula|SOURCE_PACKAGE||report-email
policy|SELINUX_POLICY_CHECKOUT|selinux|
github|URL_OR_DIRECTORY|pin-chain|'

# scenario | why the release check leaves it out
EXCLUDED='shiny-kills|CI runs as many rounds, with a fixed seed.
crashes|CI runs at least as many rounds and sessions, with a fixed seed.
network-outage|CI runs it at the same size.
start-burst|CI starts more sessions.
vanishing-clients|CI runs it at the same size.
rserve-clients|CI runs it at the same size.
forks|CI runs it at the same size.
warm-sessions|CI runs it at the same size.
simulation|CI runs both simulators, with fixed seeds.
simulate-state|CI simulates more histories.
planted-bugs|CI finds each bug with its recorded seed.
rserve-queue|It compares waiting times, so bench/scenarios runs it.
record-release|It writes files into the checkout, and is not a test.
survival-picture|It writes a file into the checkout, and is not a test.'

# The files that results depend on. inputs.awk decides which of them count for which scenario.
INPUTS='carrel pom.xml LICENSE src demo examples images docs/guide .github'
# directory | the only scenarios that use it
OWN_INPUTS='src/test/package/|package tutorial tutorial-hardened setup from-jupyterhub arm64 selinux
src/test/link/|shiny-versions
.github/|workflow'

# With --jobs, the scenarios of one line run one after the other. They share the machine's swap, the Debian systems in
# the cache, a port or a conda environment, or they would overload the machine together.
# SCENARIO@ENGINE belongs to the line that names ENGINE.
SERIAL='editors editor-settings editor-tools ordinary-week sleep swap full-node random-faults
kubernetes slurm kubernetes-contract kubernetes-guide engine-churn engine-jobs engines-mixed
package tutorial tutorial-hardened setup from-jupyterhub
rstudio rstudio-class rstudio-drain
pins pin-chain'
# These fill the machine, compare times or must meet timeouts under emulation, so nothing else may run beside them.
ALONE='arm64 balance class-start cluster-burst engine-overhead growth rserve-queue university warm-sessions'

# shellcheck shell=sh disable=SC2154,SC2034  # the files of this directory share their variables
# The long scenarios. Each is a function `scenario_NAME` below a one-line comment, which `./carrel test --long` lists.
# A test class or method that runs only in a scenario names it with @LongScenario; TiersTest checks both directions.
# The functions used here are in long.sh. `size FULL SMALLEST` chooses by the option --small.
# groups.sh gives each scenario its place in the release check. A scenario must not call another one, because its result
# depends only on its own function.

# Other names of scenarios, as NAME:SCENARIO.
MERGED='booted-memory:booted-service homework:ordinary-week nbgitpuller:jupyterlab rolling-upgrade:upgrades'

# ---- Sessions survive

# Kill Carrel 105 times while a Shiny page is in use.
scenario_shiny_kills() { junit LinkTest "rounds=$(size 105 3)" "seed=$(date +%s)"; }

# Kill Carrel with 20 open sessions, and at every step of a session start.
scenario_crashes() {
    junit CrashTest "rounds=$(size 20 1)" "sessions=$(size 20 2)" "seed=$(date +%s)"
    junit StartStepsTest "rounds=$(size 5 1)"
}

# Start sessions while the privileged starter is going to sleep.
scenario_starter_sleep() { only_long junit StarterSleepTest; }

# Upgrade one node 20 times under 50 open pages, and each of three nodes five times while their sessions are in use.
scenario_upgrades() {
    [ -n "$small" ] || junit UpgradePagesTest,HotRestartTest pages=50 rounds=20 # CI runs the smallest size.
    junit RollingUpgradeTest nodes=3 "rounds=$(size 5 1)"
}

# Upgrade three nodes from each release under open pages, and revoke rights while versions are mixed.
scenario_upgrade_from_release() { from_each_release junit ClusterInUseTest,MixedVersionsTest; }

# Call Carrel from a run and an API on an agent, through restarts and beside a gateway of 0.10.0.
scenario_content_keys() {
    need_packages python3-werkzeug python3-pip
    build_release "$ROOT" 16089a64
    junit ContentCallsCarrelTest "from=$older"
}

# Let an upgrade from each release fail, repeat it, and try to go back.
scenario_downgrade() { from_each_release junit BackAndForthTest; }

# Add a machine with `carrel join --start` and the init script, with a missing package and with failures halfway.
scenario_join_start() { junit JoinStartTest; }

# On a booted Linux, reload, restart and kill the service with and without PAM sessions, and exhaust the memory.
scenario_booted_service() {
    junit BootedMachineTest ends=true
    junit BootedMachineTest#sessions_outlive_the_service_and_have_limits_of_their_own pam=true
}

# Page out processes and containers to a temporary swap file, and fill the cap on all sessions.
scenario_swap() {
    need_root
    only_long junit StarterLauncherTest,DockerLauncherTest
}

# Let Jupyter and Shiny sleep: through restarts, behind a gateway of 0.10.0, and under Docker.
scenario_sleep() {
    need_root
    need_packages jq rsync jupyter-notebook python3-ipykernel
    build_release "$ROOT" 16089a64
    junit SleepScenarioTest "from=$older"
}

# Fill a node of 8 GiB, and let all sessions allocate 800 MB at once.
scenario_full_node() { need_root && junit FullNodeTest "gibibytes=$(size 8 3)"; }

# Check sleep, the cap on all sessions and guarantees on a booted Linux with cgroup v2.
scenario_booted_swap() { junit BootedMemoryTest; }

# Move the homes to real NFS on a booted Linux, with the server's defaults, a late mount and a shutdown.
scenario_booted_nfs() {
    need_nfs_server
    junit BootedNfsTest "nfs=$CACHE/nfs-server"
}

# ---- Machines and networks fail

# Let a backup fail, break a file on three nodes, and count the emails to the administrator.
scenario_alert_mail() { junit AlertMailTest; }

# Drop a browser's packets for a minute.
scenario_network_outage() { junit NetworkBlipTest "blip=$(size 60 20)"; }

# Start nodes at the same time, kill and pause them, and partition the network.
scenario_membership() {
    if [ -n "$small" ]; then
        only_long junit MembershipTest # CI runs the other tests at their smallest size.
        return
    fi
    junit ColdStartModelTest rounds=1000
    junit ColdStartTest rounds=10
    junit MembershipTest,PartitionTest rounds=6 cut=60
}

# Apply settings and apps to three nodes through a partition, a conflict, a rollback and a restore.
scenario_revisions() { junit RevisionsTest; }

# Follow a Git branch on three nodes through failed updates, a force push and a partition.
scenario_git_branches() { junit GitBranchesTest; }

# Switch a node to revisions under a running session, fall back from a damaged one, and serve HTTPS on port 443.
scenario_effective_settings() { junit EffectiveSettingsTest; }

# Cut the power of a node with 20 users, and bring it back an hour later.
scenario_power_cut() { junit PowerCutTest "away=$(size 60 1)" "users=$(size 20 2)"; }

# Lose packets, freeze and kill nodes, move clocks and damage records on three nodes.
scenario_machine_faults() { junit MachineFaultsTest ${small:+rounds=1 seconds=15}; }

# Work at random on three nodes under every fault for 30 minutes. seed=NUMBER repeats a run; planted=all plants bugs.
scenario_random_faults() {
    case $parameters in
    *' -Dcarrel.planted='*) with_each_planted_bug junit RandomFaultsTest minutes=0 actions=5 moves=5 ;;
    *) junit RandomFaultsTest "minutes=$(size 30 0)" "actions=$(size 30 10)" "moves=$(size 15 3)" ;;
    esac
}

# Restore a backup on three emptied nodes.
scenario_cluster_restore() { junit ClusterInUseTest; }

# Simulate 500 hours of clusters and 50,000 pools, with new seeds on every run.
scenario_simulation() {
    junit SimulatorTest,PoolSimulatorTest "sim.first=$(date +%s)" "sim.hours=$(size 500 1)" "sim.pools=$(size 50000 50)"
}

# Simulate 10,000 histories of users, apps, homes and backups under partitions, full disks and restores.
scenario_simulate_state() { only_long junit StateSimulatorTest "sim.histories=$(size 10000 20)"; }

# Find the first simulator seed that detects each planted bug.
scenario_planted_bugs() { need_packages patch && script src/test/sim/mutants/run ${small:+fencing client-rejected}; }

# ---- Load

# Start Shiny sessions for a class of 60 on three nodes.
scenario_class_start() { junit ClusterInUseTest "class=$(size 60 12)"; }

# Start 500 sessions at once, then add 2,000 sign-ins and 5,000 tokens, and kill Carrel.
scenario_start_burst() { junit StartBurstTest "starts=$(size 500 10)" "apps=$(size 400 0)" "crowd=$(size true false)"; }

# Start 300 sessions at once through four gateways on six nodes.
scenario_cluster_burst() {
    junit BurstOfPrograms "begins=$(size 300 60)" "machines=$(size 6 3)" "gateways=$(size 4 2)"
}

# Give 60 anonymous visitors a session each, and check that nothing is left behind.
scenario_visitors() { junit VisitorsTest "visitors=$(size 60 30)"; }

# Let 500 readers open 100 documents, ten each, and save a Word report. each=100 lets everybody open them all.
scenario_readers() { junit DocumentReadersTest "readers=$(size 500 20)" "documents=$(size 100 10)"; }

# Sort and filter 5,000 users, 500 sessions, 1,000 published items and 10,000 files, and measure the browser's work.
scenario_large_lists() { need_root && junit LargeListsTest "sessions=$(size 500 100)"; }

# Open 10,000 connections whose clients vanish, and check that nothing leaks.
scenario_vanishing_clients() { junit ClientDisconnectTest "vanish=$(size 10000 1000)"; }

# Send hundreds of megabytes and 10,000 connections through the Rserve front.
scenario_rserve_clients() { junit FrontClientsTest "doubles=$(size 40000000 4000000)" "connections=$(size 10000 300)"; }

# Compare the waiting time at three Rserve fronts with one central queue.
scenario_rserve_queue() { junit FrontWaitsTest "front.waits=$(size 600 60)"; }

# Check the usage ledger against 12 simulated months and a real run of ten minutes.
scenario_ledger() {
    [ -n "$small" ] || junit LedgerMonthTest months=12 # CI simulates one month.
    junit LedgerRunTest "seconds=$(size 600 40)"
}

# Measure how costs grow with size. only=homes,sign-ins,stops,traffic,commands,visits,workloads selects parts.
scenario_growth() {
    need_root
    ! wants_part homes || junit UnchangedHomeGrowthTest "files=$(size 100000 5000)"
    ! wants_part sign-ins || junit ClassSignInTest "students=$(size 300 40)"
    ! wants_part stops || junit SessionCostTest "crowd=$(size 2000 200)" "stops=$(size 8 4)" "idle-seconds=$(size 10 1)"
    ! wants_part traffic ||
        junit NodeTrafficTest "users=$(size 5000 500)" "homes=$(size 1000 100)" "seconds=$(size 60 30)"
    if wants_part commands; then
        build_release "$ROOT" 7f3c8ddc
        junit CommandCostTest "runs=$(size 5 1)" "from=$older"
    fi
    ! wants_part visits || junit LaterVisitTest "workbench=$CACHE/workbench"
    ! wants_part workloads || junit GrowthTest "growth=$(size all pages)"
}

# Hold 10,000 users, 2,000 homes and 1,000 sessions on three nodes, while a class of 300 signs in and starts.
scenario_university() {
    need_root
    junit UniversityTest "users=$(size 10000 200)" "homes=$(size 2000 60)" "sessions=$(size 1000 20)" \
        "students=$(size 300 10)" "stops=$(size 500 10)"
}

# Spread 60 users from one node over three, and move a home of 1 GB at a start. only=class,large-home selects parts.
scenario_balance() {
    need_root
    ! wants_part class || junit BalanceTest
    ! wants_part large-home || junit LargeHomeMoveTest "files=$(size 50000 5000)"
}

# Measure 30 forked Shiny sessions beside ordinary ones.
scenario_forks() { junit ForkTest#a_forked_session_is_ready_sooner_and_smaller "sessions=$(size 30 3)"; }

# Upgrade Carrel under load while the session is a Slurm job.
scenario_slurm_hot_restart() {
    "$ROOT/carrel" build
    start_cluster slurm
    junit SlurmHotRestartTest "rounds=$(size 5 2)"
}

# Measure 50 clicks on an app with warm sessions. start=fork or start=container changes the app.
scenario_warm_sessions() { junit WarmClicksTest "clicks=$(size 50 2)"; }

# Install the Helm chart as its guide says, keep ten pages open through restarts, and prune, back up and restore it.
scenario_kubernetes() {
    need_packages nginx age curl
    "$ROOT/carrel" build
    "$ROOT/carrel" dist --image # The first run needs the network, which the cluster lacks.
    start_cluster kubernetes
    junit HelmChartTest,HelmGuideTest
    # This class uses the same namespaces.
    junit HelmDataTest
}

# Provoke each failure of a real Kubernetes, and check what Carrel reports.
scenario_kubernetes_contract() {
    "$ROOT/carrel" build
    start_cluster kubernetes
    # The second class stops the API server, so the two cannot run at the same time.
    junit RealKubernetesAnswersTest
    junit RealKubernetesContractTest
}

# Run the examples of the Kubernetes guide, with a warm pod, a home and a GPU.
scenario_kubernetes_guide() { "$ROOT/carrel" build && start_cluster kubernetes && junit KubernetesGuideTest; }

# Start and stop 200 sessions on Kubernetes and on Slurm while Carrel is killed. engine=NAME selects one engine.
scenario_engine_churn() { on_each_engine junit EngineChurnTest "starts=$(size 200 12)" "kills=$(size 16 3)"; }

# Run jobs on Kubernetes and on Slurm, also while Carrel restarts or is down. engine=NAME selects one engine.
scenario_engine_jobs() { on_each_engine junit EngineJobsTest; }

# Run scripts and a notebook as jobs from My files, and read their logs and emails.
scenario_jobs_page() { junit JobsPageTest; }

# Measure the start time and the memory that Carrel adds to a bare pod and a bare job. engine=NAME selects one engine.
scenario_engine_overhead() { on_each_engine junit EngineOverheadTest "starts=$(size 10 1)"; }

# ---- Real servers and clients

# Sign in through Keycloak: by OpenID Connect, by SAML and as a broker.
scenario_keycloak() {
    need_root
    need_packages libapache2-mod-auth-mellon
    start_keycloak
    junit KeycloakTest,KeycloakClockTest,KeycloakBrokerTest,SamlTest "keycloak=$keycloak_url"
}

# Compare a real Slurm with its test double, including its refusals, outages and reasons for ending a job.
scenario_slurm_contract() {
    start_cluster slurm
    junit RealSlurmEngineTest
}

# Follow the Slurm guide: several users work and wait in Chromium, while Carrel and the controller restart.
scenario_slurm() {
    start_cluster slurm
    junit SlurmGuideTest
}

# Run the contract of the pools' EC2 engine against moto, in a network without a route out.
scenario_ec2_contract() {
    need_moto
    junit MotoEc2EngineTest "moto=$CACHE/moto"
}

# Sign in against Samba as an Active Directory server.
scenario_active_directory() {
    need_root
    need_packages samba samba-ad-provision samba-dsdb-modules samba-vfs-modules
    junit ActiveDirectoryTest
}

# Use a plain node, a Kubernetes node and a Slurm node through one portal.
scenario_engines_mixed() {
    "$ROOT/carrel" build
    start_cluster kubernetes slurm
    junit MixedEnginesTest
}

# Compare a real RStudio Server with its test double. Supply rstudio=PATH_OF_RSERVER.
scenario_rstudio() {
    need_rstudio
    junit RStudioContractTest,RStudioInUseTest,RStudioTest,RStudioSuspensionTest,RStudioWorkspaceTest \
        "numbers=$(size 250000000 1000000)"
}

# Use the demo's report, API and course on three nodes, without R, and after a second start.
scenario_demo() {
    need_packages r-cran-plumber r-cran-rmarkdown python3-werkzeug
    junit DemoSamplesTest
}

# Check the contract of the editors in Chromium. rstudio=PATH_OF_RSERVER adds RStudio. editors= and origin= select a part.
scenario_editors() {
    [ -z "$small" ] || [ -n "$(parameter editors)$(parameter origin)" ] || set -- one-origin=true
    with_editors junit SecretsPageTest,EditorContractTest,UnsavedTextTest "$@" || return
    # A content host needs a server without a wildcard domain.
    case $parameters in
        *' -Dcarrel.origin='*) ;;
        *) with_editors junit EditorContractTest,UnsavedTextTest origin=content "$@" ;;
    esac
}

# Check the editors' settings files, the safe start and ten public reports. The parameters are those of the scenario editors.
scenario_editor_settings() { with_editors junit SettingsContractTest,SafeStartContractTest,PublicReportsTest; }

# Check previews, collaboration and nbgrader in the editors. The parameters are those of the scenario editors.
scenario_editor_tools() {
    need_packages python3-jupyter-server python3-aiohttp
    need_conda previews python=3.13 dash streamlit distributed bokeh
    need_conda jupyter-collaboration jupyterlab jupyter-collaboration
    need_conda nbgrader nbgrader
    with_editors junit EditorPreviewsTest,UsersWorkTest,NamesContractTest "previews=$CACHE/previews" \
        "collaborative=$CACHE/jupyter-collaboration/bin/jupyter-lab" "nbgrader=$CACHE/nbgrader/bin"
}

# Follow a class through several days on a server from `carrel setup`. The parameters are those of the scenario editors.
scenario_ordinary_week() { need_renv && with_editors junit OrdinaryWeekTest "renv=$CACHE/renv/lib/R/library" ${small:+origin=own}; }

# Drain, turn off and bring back three nodes under JupyterLab and RStudio. rstudio=PATH_OF_RSERVER replaces the double.
scenario_rstudio_drain() { need_root && junit RStudioDrainTest "workbench=$CACHE/workbench"; }

# Sign in, upload a file, survive a crash and reload a Shiny app, in Firefox and in Chromium. Then check what a
# notebook can reach from a content host.
scenario_browsers() { need_packages firefox-esr jupyter-notebook && junit BrowsersTest,ContentHostBrowsersTest; }

# Start JupyterLab from conda-forge with a kernel, and follow nbgitpuller links through the sign-in and a cold start.
scenario_jupyterlab() {
    need_conda nbgitpuller nbgitpuller jupyterlab
    junit GitPullLinksTest,RealWorkloadsTest#'jupyter_answers_*+jupyter_refuses_*+a_terminal_*' "jupyter=$CACHE/nbgitpuller/bin/jupyter-lab"
}

# Install the pinned workbench with the conda client on the PATH, or else with pip, and use its kernels and its terminal.
scenario_workbench() { need_root && junit WorkbenchTest; }

# Use code-server from conda-forge in Chromium, in path mode and on a session's origin, until it is idle.
scenario_vscode() {
    need_root
    need_conda code-server code-server
    junit VsCodeTest "vscode=$CACHE/code-server/bin/code-server"
}

# Open RStudio for users without a machine account. rstudio=PATH_OF_RSERVER replaces the test double.
scenario_rstudio_class() { need_root && junit RStudioWithoutAccountsTest; }

# Test the reconnection of Shiny pages with the Shiny of other Debian releases.
scenario_shiny_versions() {
    need_root
    need_packages debootstrap
    script src/test/link/matrix "$CACHE/shiny-versions" ${small:+trixie}
}

# Build the image in images/r-shiny and run a Shiny app in it.
scenario_container_image() { need_packages debootstrap && junit ContainersTest images=true; }

# Run Shiny, Jupyter, code-server and the RStudio double under Docker, from the image of the engine scenarios.
scenario_container_kinds() {
    need_packages jq rsync jupyter-notebook python3-ipykernel
    need_conda code-server code-server
    junit ContainerKindsTest "editor=$CACHE/code-server"
}

# A lecturer imports and helps a class in a browser, and cannot sign in as a student.
scenario_lecturer() { junit LecturerScenarioTest; }

# A student resets a forgotten password on two gateways, and beside a gateway of 0.10.0.
scenario_forgotten_password() {
    build_release "$ROOT" 16089a64
    junit ForgottenPasswordTest "from=$older"
}

# A lecturer hands out a notebook to 60 students on three nodes, and collects it while a node is down.
scenario_assignments() { junit AssignmentScenarioTest "students=$(size 60 12)"; }

# ---- Publishing

# Publish to three nodes with rsconnect, rsconnect-python and Quarto.
scenario_publishing_clients() {
    need_packages python3-flask
    need_conda clients/r r-rsconnect
    need_conda clients/py rsconnect-python
    need_conda clients/quarto quarto
    junit PublishingClientsTest,QuartoPublishTest "clients=$CACHE/clients"
}

# Write and read pins on three nodes with the pins packages for R and Python.
scenario_pins() {
    need_pins
    junit PinsClientTest,PinsForPythonTest "clients=$CACHE/clients"
}

# On three nodes, a scheduled report writes a model that a Shiny app and a vetiver API read.
scenario_pin_chain() {
    need_root
    need_vetiver
    trap 'rm -f /opt/R/carrel-tests-pins /opt/python/carrel-tests-pins' EXIT
    mkdir -p /opt/R /opt/python
    ln -sfn "$CACHE/clients/pins-r" /opt/R/carrel-tests-pins
    ln -sfn "$CACHE/clients/pins-python" /opt/python/carrel-tests-pins
    junit PinChainTest "clients=$CACHE/clients"
}

# Read documents while two nodes are upgraded from 0.10.0, and then in Chromium.
scenario_documents() {
    build_release "$ROOT" 16089a64
    junit DocumentsInClusterTest "from=$older"
}

# Open a published app to visitors on three nodes, and close it again.
scenario_public_apps() { junit PublicAppVisitorsTest; }

# Use each kind of app in a browser, both published and from the apps directory.
scenario_published_kinds() {
    need_root
    need_packages r-cran-plumber
    need_conda kinds-python python=3.11 pip flask fastapi uvicorn shiny dash streamlit bokeh panel gradio voila \
        ipykernel ipywidgets nbconvert pytz
    need_marimo
    need_conda kinds-quarto quarto
    link_into_opt
    only_long junit PublishedKindsTest,RenderersTest
}

# Run a report every minute on three nodes, through an upgrade and a power cut of its node.
scenario_scheduled_report() { junit ScheduledReportTest; }

# Open the owner's page of an app, an API and a report on two nodes, also after one node was killed.
scenario_owner_page() {
    need_packages r-cran-plumber
    junit OwnerPageTest
}

# Set a schedule and inspect runs in a browser and with commands.
scenario_schedule_page() { junit SchedulePageTest; }

# Follow the processes of a Flask API through changed variables, a crash, restarts and a drain.
scenario_api_processes() {
    need_root
    need_packages python3-flask
    junit ApiProcessesTest
}

# Install the packages of published apps on three nodes, and test the limits of builds.
scenario_published_packages() {
    need_packages r-base-dev python3-flask python3-pip
    only_long junit PublishedPackagesTest,PublishedBuildsTest,BuildScriptsTest
}

# Run documents and scripts again, also during an upgrade, and read their outputs and emails.
scenario_report_outputs() {
    need_root
    need_packages python3-nbconvert python3-ipykernel python3-pip
    junit ReportOutputsTest
}

# Receive the emails that Quarto writes for runs with parameters. blastula=SOURCE_PACKAGE adds those of blastula.
scenario_report_email() {
    need_root
    need_conda kinds-quarto quarto
    need_conda report-mail-r r-base=4.4 r-commonmark r-dplyr r-getpass r-here r-httr r-rmarkdown r-stringr r-uuid
    link_into_opt
    blastula=$(parameter blastula)
    if [ -z "$blastula" ]; then
        say 'leaving out blastula; to include it, supply blastula=PATH with its source package or a checkout'
        junit ReportEmailTest#'quarto_*' "r=$CACHE/report-mail-r"
        return
    fi
    with_progress 'installing blastula' "$RESULTS/blastula.log" "$CACHE/report-mail-r/bin/R" CMD INSTALL "$blastula"
    junit ReportEmailTest "r=$CACHE/report-mail-r"
}

# Request runs with parameters in a cluster that has a node with version 0.10.0.
scenario_mixed_parameters() {
    need_root
    build_release "$ROOT" 16089a64
    junit MixedParametersTest "from=$older"
}

# Renew a certificate from pebble under open pages on three nodes, and kill the ordering node.
scenario_certificate_renewal() {
    need_root
    need_newer_pebble
    junit CertificateRenewalTest
    only_long junit AcmeClientTest "pebble=$CACHE/pebble/pebble"
}

# Share a writable and a read-only folder on three nodes, and protect, lose, recover and overfill one.
scenario_group_folders() {
    need_root
    junit GroupFoldersTest
    junit FolderProtectionTest
}

# Install personal packages in Jupyter and move the home; build environments for three nodes, also in a browser.
scenario_packages() {
    need_root
    need_packages python3-pip
    junit PackagesTest
}

# Stop a user who writes without end, and let the user recover through My files.
scenario_disk_quota() { junit DiskQuotaTest; }

# Fill a 2 GiB disk with default settings: a student at home, in /tmp and in a group folder, and then root.
scenario_disk_reserve() { need_root && junit DiskReserveScenarioTest; }

# Keep two nodes' load history over restarts, and save screenshots of a week's charts.
scenario_load_history() { junit LoadHistoryTest; }

# Archive and delete a group's users on two nodes, while one node is down.
scenario_end_of_term() { junit EndOfTermTest; }

# Deploy versions under 20 open pages on three nodes, while a node fails.
scenario_published_in_use() { junit PublishedInUseTest nodes=3 "sessions=$(size 20 2)"; }

# Call Plumber and FastAPI with curl on three nodes: cold start, overload, a deploy, a rollback and a node's death.
scenario_published_apis() {
    need_root
    need_packages curl r-cran-plumber python3-fastapi python3-uvicorn
    junit PublishedApisTest
}

# Call APIs from published pages and from their Swagger pages in a browser, with allowed origins and a rate limit.
scenario_api_pages() {
    need_root
    need_packages curl r-cran-plumber python3-fastapi python3-uvicorn
    junit ApiPagesTest
}

# Use My files on a full disk, on a hung disk, and with 5,000 nested folders.
scenario_file_faults() { junit FileFaultsTest; }

# Use My files in a browser, and restore an earlier version on a single machine.
scenario_my_files() { junit MyFilesPageTest; }

# Transfer 2 GiB and 100,000 files through another node's gateway, with little memory.
scenario_large_files() { junit LargeFilesTest "mebibytes=$(size 2049 64)" "files=$(size 100000 2500)"; }

# Write a ZIP archive with a file of more than 4 GiB and 500,000 entries.
scenario_zip_limits() { only_long junit ZipWriterTest; }

# ---- The release

# Install, upgrade and purge the package on fresh Debian 12 and 13.
scenario_package() {
    need_dist
    need_packages jq
    script src/test/package/contents
    script src/test/package/run "$CACHE/debian" ${small:+bookworm}
}

# Check the service's labels against the source of Red Hat's SELinux policy. Supply policy=CHECKOUT.
scenario_selinux() {
    need_parameter policy 'the path of a checkout of fedora-selinux/selinux-policy, such as its branch c9s'
    need_packages python3
    policy=${parameters##* -Dcarrel.policy=}
    script src/test/package/selinux "${policy%% *}"
}

# Check the GitHub workflow with actionlint.
scenario_workflow() { need_conda actionlint actionlint && script "$CACHE/actionlint/bin/actionlint" .github/workflows/*.yml; }

# Run the commands of docs/guide/tutorial.md on fresh Debian 12 and 13, and work in JupyterLab as a student.
scenario_tutorial() { follow_tutorial bookworm && { [ -n "$small" ] || follow_tutorial trixie; }; }

# Run the tutorial on a Debian 12 with noexec on /tmp, nscd and a mandatory proxy.
scenario_tutorial_hardened() { follow_tutorial bookworm hardened; }

# Set up a server with three commands on a fresh Debian 12, and add two machines with one command each.
scenario_setup() { need_dist && need_packages pebble && script src/test/package/setup "$CACHE/debian"; }

# Move a hub with 30 users by the commands of docs/guide/from-jupyterhub.md: in place, and by copying the homes.
scenario_from_jupyterhub() { need_dist && need_packages age && script src/test/package/jupyterhub "$CACHE/debian" ${small:+keep}; }

# Install the package on an emulated arm64 Debian 13, join an amd64 node, and restart under a Shiny session.
scenario_arm64() {
    need_dist
    need_packages mmdebstrap python3-websocket
    script src/test/package/arm64 "$CACHE/arm64" "$(size update-java reload)"
}

# Fuzz each of Carrel's own parsers for ten minutes. Select some with parsers=http1,age.
scenario_fuzz() { only_long junit ParserFuzzTest parsers=all "seconds=$(size 600 10)"; }

# Build Carrel without each removable feature, and run its demo.
scenario_feature_removal() { junit FeatureRemovalTest; }

# Record this commit's interfaces and stored state for the compatibility tests. Supply release=NAME.
scenario_record_release() {
    need_root
    need_parameter release 'the name of the new directory in src/test/resources/compatibility'
    need_packages python3-werkzeug python3-pip
    "$ROOT/carrel" build
    junit InterfacesTest,ServerInterfacesTest,StoredStateRecorder "from=$ROOT"
}

# Record the animation docs/images/survival.gif.
scenario_survival_picture() { junit SurvivalPicture picture=docs/images/survival.gif; }

# Carrel's options. start-code-server.sh adds those of code-server's own file that cannot lock the gateway out.
auth: none
disable-telemetry: true
disable-update-check: true
# The home can have another path on the next machine.
ignore-last-opened: true

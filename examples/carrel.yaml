# Example settings for Carrel. The package installs this file as /etc/carrel/carrel.yaml. If you run Carrel without root,
# save it as ~/.config/carrel/carrel.yaml. Run `carrel check` to validate it.
# All settings are optional; see docs/guide/config.md for the full list. Uncomment an example to use it.

listen: 127.0.0.1:8080

# To accept connections from other computers, set an address, host names and TLS (or `trusted-proxies` if a proxy terminates TLS).
# listen: 0.0.0.0:443
# hosts: [r.lab.example]
# tls: {certificate: /etc/carrel/tls.crt, key: /etc/carrel/tls.key}

# Give each session its own host name. This requires a wildcard DNS name; see docs/guide/security.md.
# sessions: {domain: "*.r-content.example"}

# The users file lists who can sign in. The default is the file `users` in the same directory as this file.
# sign-in: {file: /srv/carrel/users}

# To lower the limits for all sessions on this node together:
# node: {capacity: {memory: 50%, sessions: 20}}

# To run a cluster, create the cluster key with `carrel init`; see docs/guide/cluster.md.
# cluster: {name: lab, key: /etc/carrel/key}

# Define apps here, or put each app in a subdirectory of apps/ next to this file; see docs/guide/apps.md.
# apps:
#   faithful: {kind: shiny, path: /srv/apps/faithful, title: Old Faithful, idle: 1h, groups: [stats]}
#   notebook: {kind: jupyter}
# A service with its own host name; see docs/guide/services.md.
#   www: {kind: web, service: true, host: www.example.org, anonymous: true, command: [/srv/www/serve, "{socket}"]}

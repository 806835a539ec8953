# See docs/guide/helm.md.

image:
  # Required: the repository to which you pushed Carrel's image, such as registry.example.org/carrel.
  repository: ""
  # The default is the chart's version.
  tag: ""
  # The names of pull secrets. They must exist in both namespaces.
  pullSecrets: []

# The portal's host name. Without one, use `kubectl port-forward` and open http://localhost:8080.
host: ""
# Required with `host`: the wildcard name of sessions, such as "*.sessions.example.net", or `none` for path mode.
sessionDomain: ""
# Required with `host`: the address ranges from which your ingress controller connects.
trustedProxies: []

# The Ingress is created only if `host` is set.
ingress:
  enabled: true
  className: ""
  # Without these, ingress-nginx limits uploads to 1 MB and closes quiet connections after a minute.
  annotations:
    nginx.ingress.kubernetes.io/proxy-body-size: "0"
    nginx.ingress.kubernetes.io/proxy-request-buffering: "off"
    nginx.ingress.kubernetes.io/proxy-read-timeout: "3600"
    nginx.ingress.kubernetes.io/proxy-send-timeout: "3600"
  # A certificate for `host`, and for `sessionDomain` or the content host.
  # Leave this empty if a load balancer terminates TLS.
  tlsSecret: ""

# The portal's Service.
service:
  # The default is ClusterIP.
  type: ""
  annotations: {}

# The contents of carrel.yaml, which override the chart's own settings. Apps get `engine: kubernetes` by default.
settings: {}

sessions:
  # The namespace of sessions and homes. The default is RELEASE-sessions.
  namespace: ""
  createNamespace: true

# Existing Secrets in the release's namespace.
secrets:
  # The files that `carrel init` creates. By default, the first installation generates a key.
  clusterKey: ""
  # A users file, under the key `users`.
  users: ""
  # Files that the settings refer to, such as a client secret. They appear in /etc/carrel.
  files: ""

replicas: 2
# Run the replicas' pods without starting Carrel, so that you can restore a backup in them.
maintenance: false
# Each replica's volume. Kubernetes does not let an upgrade change these values.
storage:
  className: ""
  size: 5Gi
resources:
  requests: {cpu: 200m, memory: 512Mi}
  limits: {memory: 2Gi}
# Set these to null if your platform assigns the IDs.
podSecurityContext:
  runAsUser: 69999
  runAsGroup: 69999
  fsGroup: 69999
podAnnotations:
  cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
  karpenter.sh/do-not-disrupt: "true"
nodeSelector: {}
tolerations: []
priorityClassName: ""
# Additional environment variables of the replicas, such as {name: TZ, value: Europe/Paris}.
extraEnv: []
clusterDomain: cluster.local

networkPolicy:
  enabled: true
  # The NetworkPolicy peers that may reach the portal's port, such as your ingress controller. The default is everyone.
  portalFrom: []
  # Whether sessions may connect to public addresses.
  sessionInternet: true
  # Additional NetworkPolicy egress rules for sessions, for example to reach a database.
  sessionEgress: []

# Pods that reserve room for sessions, so that an autoscaler adds machines before users have to wait.
placeholders:
  replicas: 0
  # The size of one session. If you raise the memory request, raise the limit too.
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}

# Pull the images of the apps in `settings` to every machine in advance. Each image must contain /bin/sh.
prePull:
  enabled: false
  extraImages: []

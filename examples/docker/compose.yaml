# Provides Rserve to other containers at carrel:6311, on any number of nodes:
#   docker compose -f examples/docker/compose.yaml up --build --detach --scale carrel=3
# See docs/guide/docker.md.
services:
  # Creates the cluster key if it does not exist yet, then exits.
  key:
    image: carrel
    build: {context: ../.., dockerfile: examples/docker/Dockerfile}
    entrypoint: [sh, -c, "test -d /keys/cluster || carrel init --name docker --key /keys/cluster"]
    volumes: ["keys:/keys"]
    network_mode: none

  carrel:
    image: carrel
    depends_on: {key: {condition: service_completed_successfully}}
    restart: unless-stopped
    stop_grace_period: 1m
    # Limits for each container. Carrel derives the capacity for sessions from them.
    mem_limit: 2g
    cpus: 2
    # These capabilities are needed to run sessions as separate users, and to copy group folders. Carrel itself drops root privileges.
    cap_drop: [ALL]
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER, FSETID, KILL, SETGID, SETUID, SYS_CHROOT, SYS_NICE]
    security_opt: ["no-new-privileges:true"]
    environment:
      CARREL_CLUSTER_KEY: /keys/cluster
      CARREL_APPS_ENGINE_KIND: rserve
      CARREL_APPS_ENGINE_PER_NODE: 1
      CARREL_APPS_ENGINE_PORT: 6311
      # Anyone who can connect to Rserve can run any command, so allow only the containers in this network.
      CARREL_APPS_ENGINE_ALLOW: ${SUBNET:-172.31.63.0/24}
      CARREL_APPS_ENGINE_MEMORY: 1G
    volumes: ["keys:/keys:ro"]

volumes:
  keys:

# To join this network from another Compose project, use networks: {default: {name: carrel, external: true}}
networks:
  default:
    name: carrel
    ipam: {config: [{subnet: "${SUBNET:-172.31.63.0/24}"}]}

# Builds an image of Carrel with R and Rserve, from a checkout or an unpacked release:
#   docker build -t carrel -f examples/docker/Dockerfile .
# See docs/guide/docker.md.

# The JDK is copied from the Temurin image into a Debian image, as described in
# adoptium.net/blog/2021/08/using-jlink-in-dockerfiles
ARG JDK=eclipse-temurin:25.0.3_9-jdk
ARG DEBIAN=debian:bookworm-slim

FROM ${JDK} AS jdk

FROM ${DEBIAN} AS program
ENV JAVA_HOME=/opt/java/openjdk DEBIAN_FRONTEND=noninteractive
COPY --from=jdk /opt/java/openjdk /opt/java/openjdk
COPY . /source
WORKDIR /source
# A release is already compiled. A checkout is compiled here, with libraries from Maven Central.
RUN if [ ! -f program/carrel.jar ]; then \
        apt-get update && apt-get install -y --no-install-recommends maven && ./carrel dist && \
        mkdir /release && tar -xzf target/carrel-*.tar.gz --strip-components=1 -C /release; \
    else \
        cp -R . /release; \
    fi

FROM ${DEBIAN}
ENV JAVA_HOME=/opt/java/openjdk LANG=C.UTF-8
COPY --from=jdk /opt/java/openjdk /opt/java/openjdk
# tini runs as process 1: it forwards signals and reaps orphaned processes. curl runs the health check.
RUN apt-get update && \
    DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        tini curl procps r-base-core r-cran-rserve && \
    rm -rf /var/lib/apt/lists/*
COPY --from=program /release /opt/carrel
# Carrel drops root privileges and runs as this user. The users file is empty, so nobody can sign in until you replace it.
RUN useradd --uid 69999 --create-home carrel && \
    mkdir -p /etc/carrel /var/lib/carrel && touch /etc/carrel/users && \
    ln -s /opt/carrel/carrel /usr/local/bin/carrel && carrel build

# The state directory must survive a restart of the container. A newly created container can start with an empty volume.
VOLUME /var/lib/carrel
# By default, Docker waits only 10 s for a container to stop.
ENV CARREL_DRAIN=5s
EXPOSE 6311 8080
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s --retries=3 \
    CMD ["curl", "-fsS", "-o", "/dev/null", "--unix-socket", "/var/lib/carrel/agent/local.sock", "http://localhost/health/ready"]
ENTRYPOINT ["tini", "--", "carrel"]
CMD ["up", "--end-sessions"]

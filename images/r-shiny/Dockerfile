# An image with Debian's R, Shiny and Rserve, for apps with kind: shiny. ./build creates the same image without a registry.
#   docker build -t r-shiny:1 images/r-shiny
FROM debian:bookworm-slim
# To add R packages: --build-arg PACKAGES="r-cran-dplyr r-cran-ggplot2"
ARG PACKAGES=""
RUN apt-get update && \
    DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        r-base-core r-cran-shiny r-cran-rserve ${PACKAGES} && \
    rm -rf /var/lib/apt/lists/*
ENV LANG=C.UTF-8
EXPOSE 3838
# To put an app in its own image, write a Dockerfile with "FROM r-shiny:1" and "COPY . /app".
CMD ["R", "--no-echo", "--no-restore", "-e", "shiny::runApp(\"/app\", port = 3838, host = \"0.0.0.0\")"]

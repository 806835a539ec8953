# A single-user RStudio Server, for an app with kind: web. Each session runs its own server as the session's user.
# The server is reachable only through Carrel, so it has no sign-in page.
#   docker build -t rstudio:1 images/rstudio
# See docs/guide/containers.md for the app's settings. This file is tested only with a substitute base image (Debian 12,
# Debian's R and RStudio Server 2025.09.2), not with the rocker image below or the packages that are only on CRAN.
FROM rocker/rstudio:4.5.1
# System libraries that the R packages below require. rJava and XLConnect require Java.
RUN apt-get update && \
    DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        default-jdk libcairo2-dev libfontconfig1-dev libgdal-dev libgeos-dev libgit2-dev libglu1-mesa-dev \
        libpq-dev libproj-dev libudunits2-dev libxml2-dev unixodbc-dev && \
    rm -rf /var/lib/apt/lists/* && R CMD javareconf
# The CRAN packages that the older RStudio pool service provided. rgdal and DataCombine are omitted because they were
# removed from CRAN and would make the build fail. Use sf and dplyr instead.
ARG POOL="BIOMASS data.table desc dplyr DT evaluate Formula ggExtra gsubfn Hmisc httr jpeg jsonlite knitr lattice \
    lazyeval lmfor locfit mapview markdown nortest outliers png random rentrez reshape reshape2 rgl rJava \
    rlang rmarkdown RODBC RPostgreSQL RSQLite sampling SamplingBigData scales sf sp spatial sqldf srvyr survey \
    survival vegan whisker XLConnect zip"
# Additional R packages to preinstall.
ARG PACKAGES="tidyverse shiny DBI RPostgres aws.s3"
RUN install2.r --error --skipinstalled ${POOL} ${PACKAGES} && rm -rf /tmp/downloaded_packages
COPY serve /usr/local/bin/serve
# rserver requires an account for the user who runs it, but sessions run with uids that Carrel assigns. The serve script
# therefore adds a line to /etc/passwd. Write access to that file does not let anyone in the container become another user.
RUN chmod 666 /etc/passwd
ENTRYPOINT []
CMD ["/usr/local/bin/serve"]

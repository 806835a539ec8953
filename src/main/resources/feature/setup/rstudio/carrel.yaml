kind: rstudio
title: RStudio
memory: 1G

kind: rstudio
title: RStudio

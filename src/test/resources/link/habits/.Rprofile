source("renv/activate.R")
options(greeting = "from the profile")

# The site profile for an R whose R_LIBS would hide the user's packages, as in Rocker's images (packages.sh).
# Setting R_LIBS is not enough: R does not expand %v there, and Renviron.site can overwrite the variable.
local({
  directories <- function(variable) {
    normalizePath(strsplit(Sys.getenv(variable), ":", fixed = TRUE)[[1]], mustWork = FALSE)
  }
  listed <- directories("R_LIBS")
  personal <- setdiff(directories("R_LIBS_USER"), listed)
  # Tools such as R CMD check pass a temporary library in R_LIBS, which must stay first.
  is_shared <- file.access(listed, 2) != 0 | listed %in% normalizePath(c(.Library.site, .Library))
  .libPaths(c(listed[cumsum(is_shared) == 0], personal, .libPaths()))

  profile <- Sys.getenv("CARREL_R_PROFILE")
  if (!nzchar(profile)) profile <- file.path(R.home("etc"), "Rprofile.site")
  if (file.exists(profile)) source(profile)
})

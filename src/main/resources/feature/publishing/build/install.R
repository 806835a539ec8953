# Installs one source or binary package into result/, and checks that it loads.
#   CARREL_PACKAGE  the package's name
#   CARREL_ADDRESS  the URL of its archive
#   CARREL_INSIDE   its path below the archive's top directory
source(file.path(Sys.getenv("CARREL_SCRIPTS"), "repository.R"))

name <- Sys.getenv("CARREL_PACKAGE")
fail <- function(...) {
  message(...)
  quit(status = 1)
}

directory <- unpack(Sys.getenv("CARREL_ADDRESS"), Sys.getenv("CARREL_INSIDE"))
if (is.null(directory)) fail("ERROR: could not download a package from ", sub("//[^/]*@", "//", Sys.getenv("CARREL_ADDRESS")))
about <- read.dcf(file.path(directory, "DESCRIPTION"), c("Package", "Built", "SystemRequirements"))[1, ]
if (!identical(about[["Package"]], name)) fail("ERROR: the archive contains a different package: ", about[["Package"]])

r <- function(...) system2(file.path(R.home("bin"), "R"), shQuote(c(...))) == 0
installed <- if (is.na(about[["Built"]]) || !dir.exists(file.path(directory, "Meta"))) {
  r("CMD", "INSTALL", "--no-docs", "--no-multiarch", paste0("--library=", result), directory)
} else {
  message("* using the binary package of ", name)
  file.rename(directory, file.path(result, name)) &&
    !inherits(try(loadNamespace(name, lib.loc = c(result, .libPaths()))), "try-error")
}
if (!installed) {
  needs <- about[["SystemRequirements"]]
  fail(if (!is.na(needs)) paste("SystemRequirements:", gsub("\\s+", " ", needs)))
}

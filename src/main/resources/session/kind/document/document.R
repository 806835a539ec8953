# Runs an R Markdown document as an app (ShinyDriver). A prerendered document (runtime: shiny_prerendered) writes its
# output next to its source. If that directory is read-only, the document runs in a private directory with links to the
# other files.

# @param directory contains one or more documents
# @param ...       passed to shiny::runApp
run <- function(directory, ...) {
  directory <- normalizePath(directory) # rmarkdown does not find documents below a symbolic link.
  if (file.access(directory, 2) != 0 && any(prerendered(directory))) directory <- beside(directory, file.path(tempdir(), "app"))
  first <- Sys.getenv("CARREL_ENTRY") # set for a published document
  rmarkdown::run(NULL, directory, default_file = if (nzchar(first)) first, auto_reload = FALSE,
    shiny_args = list(...), render_args = list(envir = globalenv()))
}

prerendered <- function(directory) {
  documents <- list.files(directory, "[.][Rr][Mm][Dd]$", full.names = TRUE)
  vapply(documents, function(document) {
    settings <- rmarkdown::yaml_front_matter(document)
    !is.null(settings$server) || isTRUE(settings$runtime %in% c("shinyrmd", "shiny_prerendered"))
  }, NA)
}

# Copies the files that rendering overwrites, and links to all others.
beside <- function(directory, own) {
  dir.create(own)
  names <- list.files(directory, all.files = TRUE, no.. = TRUE)
  written <- grepl("([.](rmd|html)|_(files|cache|data))$", names, ignore.case = TRUE)
  file.copy(file.path(directory, names[written]), own, recursive = TRUE, copy.date = TRUE)
  file.symlink(file.path(directory, names[!written]), file.path(own, names[!written]))
  own
}

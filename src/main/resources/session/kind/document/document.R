# An R Markdown document as an app, by rmarkdown's own way (ShinyDriver). A document that is rendered before anybody comes
# (runtime: shiny_prerendered) is written beside itself. Where its reader may not write, it is shown from a directory of the
# session's own that leads to all else.

# @param directory of the document, or of several
# @param ...       for shiny::runApp
run <- function(directory, ...) {
  directory <- normalizePath(directory) # rmarkdown finds no document below a link
  if (file.access(directory, 2) != 0 && any(prerendered(directory))) directory <- beside(directory, file.path(tempdir(), "app"))
  first <- Sys.getenv("CARREL_ENTRY") # of a published one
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

# What rendering writes is copied, the rest is linked to.
beside <- function(directory, own) {
  dir.create(own)
  names <- list.files(directory, all.files = TRUE, no.. = TRUE)
  written <- grepl("([.](rmd|html)|_(files|cache|data))$", names, ignore.case = TRUE)
  file.copy(file.path(directory, names[written]), own, recursive = TRUE, copy.date = TRUE)
  file.symlink(file.path(directory, names[!written]), file.path(own, names[!written]))
  own
}

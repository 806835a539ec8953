# Tries what a course needs from R, in the working directory (SoftwareCheck). A failure prints one line.

compile_package <- function() {
  for (directory in c("probe/R", "probe/src", "library")) dir.create(directory, recursive = TRUE)
  writeLines(c("Package: probe", "Version: 1.0", "License: MIT"), "probe/DESCRIPTION")
  writeLines("useDynLib(probe)", "probe/NAMESPACE")
  writeLines("name <- 'probe'", "probe/R/name.R")
  writeLines("void answer(int *result) { *result = 42; }", "probe/src/answer.c")
  # R loads the package at the end of the installation.
  arguments <- c("CMD", "INSTALL", "--library=library", "probe")
  output <- suppressWarnings(system2(file.path(R.home("bin"), "R"), arguments, stdout = TRUE, stderr = TRUE))
  if (!is.null(attr(output, "status"))) stop(paste(tail(output, 4), collapse = " "))
}

render_document <- function() {
  writeLines(c("---", "title: Probe", "---", "`r 6 * 7`"), "probe.Rmd")
  rmarkdown::render("probe.Rmd", quiet = TRUE)
}

attempt <- function(what, action) {
  tryCatch(action, error = function(failure) {
    cat("R could not ", what, ": ", gsub("\\s+", " ", conditionMessage(failure)), "\n", sep = "")
    quit(status = 1)
  })
  invisible()
}

attempt("compile a package", compile_package())
attempt("load MASS", loadNamespace("MASS"))
attempt("render R Markdown", render_document())
cat("R compiles packages and renders R Markdown\n")

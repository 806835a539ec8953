# Runs in RStudio's R before any profile (rsession.sh). Only the base package is loaded at that time.
local(envir = new.env(parent = baseenv()), {
  Sys.unsetenv("R_TESTS")
  state <- Sys.getenv("RSTUDIO_DATA_HOME")
  port_file <- file.path(Sys.getenv("CARREL_RSTUDIO_TMP"), "app-port")

  # To RStudio, a running app is a command like any other. report.sh checks whether anybody has the app open.
  setHook("shiny.onAppStart", function(url) {
    try(writeLines(sprintf("%04X", as.integer(sub(".*:", "", url))), port_file), silent = TRUE)
  })
  setHook("shiny.onAppStop", function(url) unlink(port_file))

  # RStudio keeps the restored file, and falls back on it after a crash. Once the user removes one of its objects, the
  # file would only take up space and bring that object back.
  delete_saved_objects_when_stale <- function() {
    restored <- ls(globalenv())
    if (length(restored) == 0) return()
    addTaskCallback(name = "carrel", function(...) {
      if (all(restored %in% names(globalenv()))) return(TRUE)
      unlink(Sys.glob(file.path(state, "sessions/active/session-*/suspended-session-data/environment")))
      FALSE
    })
  }

  mention_other_versions <- function() {
    for (file in Sys.glob(file.path(state, "workspaces/R-*/suspended-session-data/environment")))
      cat("To load the objects that you saved with another version of R, run load(", deparse(file), ")\n", sep = "")
  }

  setHook("rstudio.sessionInit", function(is_new) {
    if (is_new) mention_other_versions() else delete_saved_objects_when_stale()
  })
})

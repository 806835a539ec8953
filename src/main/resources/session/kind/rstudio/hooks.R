# Runs in RStudio's R before any profile (rsession.sh). Only the base package is loaded at that time.
local(envir = new.env(parent = baseenv()), {
  Sys.unsetenv("R_TESTS")
  state <- Sys.getenv("RSTUDIO_DATA_HOME")
  is_safe_start <- nzchar(Sys.getenv("CARREL_SAFE_START"))
  port_file <- file.path(Sys.getenv("CARREL_RSTUDIO_TMP"), "app-port")

  # RStudio has read the preferences from rsession.sh. Their directory would now hide the machine's themes and fonts.
  config <- sub("^[^:]*/tmp/rstudio/defaults(:|$)", "", Sys.getenv("XDG_CONFIG_DIRS"))
  if (nzchar(config)) Sys.setenv(XDG_CONFIG_DIRS = config) else Sys.unsetenv("XDG_CONFIG_DIRS")

  # To RStudio, a running app is a command like any other. report.sh checks whether anybody has the app open.
  setHook("shiny.onAppStart", function(url) {
    try(writeLines(sprintf("%04X", as.integer(sub(".*:", "", url))), port_file), silent = TRUE)
  })
  setHook("shiny.onAppStop", function(url) unlink(port_file))

  # A link in the terminal leads to the user's own computer. The toolbar opens this address instead (bar.js).
  redirect_to_preview <- function(path, query, ...) {
    proxied <- get(".rs.api.translateLocalUrl", "tools:rstudio")(query[["url"]])
    if (!grepl("^p6?/[[:graph:]]+$", proxied)) return(list("This is not a local address.", "text/plain", NULL, 400L))
    list("", "text/plain", paste0("Location: ../", proxied), 302L)
  }
  setHook("rstudio.sessionInit", function(is_new) {
    assign("carrel-preview", redirect_to_preview, get(".httpd.handlers.env", asNamespace("tools")))
  })

  # In a project without packages, renv 1.0.7 asks from .Rprofile whether to restore them. RStudio cannot show a
  # question that early, and its page stays blank. The name distinguishes this value from one that a profile sets.
  during_startup <- c(carrel = FALSE)
  options(renv.prompt.enabled = during_startup)
  setHook("rstudio.sessionInit", function(is_new) {
    if (identical(getOption("renv.prompt.enabled"), during_startup)) options(renv.prompt.enabled = NULL)
  })

  # R has just read the Renviron files. The next session must read them again instead of restoring their values.
  add_variables_for_resume_sh <- function() {
    file <- file.path(state, "carrel-variables")
    variables <- grep("^[A-Za-z_][A-Za-z0-9_]*$", names(Sys.getenv()), value = TRUE)
    cat(sprintf("%s\n", setdiff(sprintf("^%s=", variables), readLines(file))), file = file, sep = "", append = TRUE)
  }

  # RStudio keeps the restored file, and falls back on it after a crash. Once the user has removed all of its objects,
  # the file would only take up space.
  delete_when_stale <- function(file, objects) {
    visible <- objects[!startsWith(objects, ".")]
    if (length(visible) == 0) return()
    addTaskCallback(name = "carrel", function(...) {
      if (any(visible %in% names(globalenv()))) return(TRUE)
      unlink(paste0(file, c("", "-previous")))
      FALSE
    })
  }

  # The directory's name exempts the file from the disk quota.
  set_aside <- function(file) {
    if (!isTRUE(file.size(file) > 0)) return()
    directory <- file.path(tempfile("unrestored-", file.path(state, "workspaces")), "suspended-session-data")
    dir.create(directory, recursive = TRUE)
    if (file.rename(file, file.path(directory, "environment"))) unlink(paste0(file, "-previous"))
  }

  replace_base <- function(name, replacement) {
    was_locked <- bindingIsLocked(name, baseenv())
    unlockBinding(name, baseenv())
    assign(name, replacement, baseenv())
    if (was_locked) lockBinding(name, baseenv())
  }

  # A killed R runs no more code, so a file says in advance what R is loading. rsession.sh looks for that file.
  loading_file <- file.path(Sys.getenv("CARREL_RSTUDIO_TMP"), "loading")
  note_loading <- function(file) try(suppressWarnings(cat(normalizePath(file), file = loading_file)), silent = TRUE)
  finish_loading <- function() unlink(loading_file)
  finish_start <- function(...) {
    finish_loading()
    if (is_safe_start) unlink(file.path(state, "carrel-safe-unfinished"))
  }

  # R calls .First.sys() after the profiles and .First() (?Startup).
  watch_profiles <- function() {
    profiles <- c(Sys.getenv("R_PROFILE_USER"), ".Rprofile", "~/.Rprofile")
    profile <- profiles[match(TRUE, file.exists(profiles), nomatch = 0)]
    note_loading(setdiff(profile, "/dev/null"))
    originals <- mget(c(".First.sys", "q", "quit"), baseenv())
    # When R quits, RStudio deletes the saved workspace, even if R has not restored it yet (RStdCallbacks.cpp).
    for (name in c("q", "quit")) replace_base(name, function(...) tools::pskill(Sys.getpid(), tools::SIGKILL))
    replace_base(".First.sys", function() {
      for (name in names(originals)) replace_base(name, originals[[name]])
      # From now on, an orderly exit is not a failure.
      reg.finalizer(globalenv(), finish_start, onexit = TRUE)
      on.exit(finish_loading())
      originals$.First.sys()
    })
  }

  # If the objects cannot be loaded, RStudio continues without them, and later saves an empty workspace over them. No
  # hook reports that failure, so load() is wrapped until RStudio has called it (RSearchPath.cpp).
  original_load <- load
  guarded_load <- function(file, envir = parent.frame(), ...) {
    is_restore <- any(grepl("/(session-[^/]+/suspended-session-data|ctx/ctx-[^/]*)/environment$", file))
    if (is_restore || any(grepl("/[.]RData$", file))) {
      note_loading(file)
      # RStudio loads the workspace's packages next.
      on.exit(note_loading(character()))
    }
    if (!is_restore) return(original_load(file, envir, ...))
    replace_base("load", original_load)
    on.exit(set_aside(file), add = TRUE)
    objects <- original_load(file, envir, ...)
    note_loading(character())
    on.exit()
    delete_when_stale(file, objects)
    invisible(objects)
  }

  # A safe start has not loaded .RData, so quitting must not replace that file. R saves through this function.
  protect_rdata <- function() {
    original <- sys.save.image
    replace_base("sys.save.image", function(name) {
      original(sub("(^|/)[.]RData$", paste0("\\1safe-start-", format(Sys.time(), "%F-%H%M%S"), ".RData"), name))
    })
  }

  mention <- function(directories, message) {
    for (file in Sys.glob(file.path(state, "workspaces", directories, "suspended-session-data/environment")))
      cat(sprintf(message, deparse(file)), "\n", sep = "")
  }

  try(suppressWarnings(add_variables_for_resume_sh()), silent = TRUE)
  if (nzchar(Sys.getenv("CARREL_SAFE_MODE"))) {
    skipped <- Sys.glob(file.path(state, "sessions/active/session-*/suspended-session-data/environment"))
    for (file in skipped) set_aside(file)
  }
  if (is_safe_start) protect_rdata()
  watch_profiles()
  replace_base("load", guarded_load)
  setHook("rstudio.sessionInit", function(is_new) {
    replace_base("load", original_load)
    finish_start()
    if (is_safe_start) {
      cat("This is a safe start. R has skipped your profile, your packages and your saved workspace.\n")
      cat("If you save the workspace when you quit, R writes safe-start-DATE.RData instead of .RData.\n")
    } else if (nzchar(Sys.getenv("CARREL_FOLLOWS_SAFE_START"))) {
      mention("safe", "To load the objects of your last safe start, run load(%s)")
    }
    if (is_new) mention("R-*", "To load the objects that you saved with another version of R, run load(%s)")
    mention("unrestored-*", "R did not restore a saved workspace. To load it, run load(%s). Then delete that file.")
  })
})

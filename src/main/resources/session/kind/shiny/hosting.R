# Adapts Shiny apps that were written for a laptop or for another server. Loaded before the app (ShinyDriver).

RELOAD_SECONDS <- 15 # for a reloaded page to connect again
MAX_NESTED_RUNS <- 3

hook <- function() {
  install <- function(...) {
    shiny <- asNamespace("shiny")
    wrap(shiny, "runApp", on_session_socket)
    wrap(shiny, "stopApp", unless_reloaded)
    shiny$shinyOptions(save.interface = save_bookmark, load.interface = load_bookmark)
  }
  if (isNamespaceLoaded("shiny")) install() else setHook(packageEvent("shiny", "onLoad"), install)
  # R searches this environment just before the base package.
  for (name in c("q", "quit")) assign(name, unless_reloaded(quit), .AutoloadEnv)
  explain_config()
  invisible()
}

# A profile may already have attached the package.
wrap <- function(namespace, name, wrapper) {
  wrapped <- wrapper(namespace[[name]])
  for (place in c(namespace, lapply(intersect("package:shiny", search()), as.environment))) {
    unlockBinding(name, place)
    assign(name, wrapped, place)
    lockBinding(name, place)
  }
}

# An app.R that calls runApp() would listen on a port that nobody connects to.
on_session_socket <- function(run) {
  force(run)
  depth <- 0
  function(appDir = getwd(), port, launch.browser, ...) {
    getOption("carrel.before.run", invisible)() # see fork/parent.R
    depth <<- depth + 1
    on.exit(depth <<- depth - 1)
    stop_if_endless(depth)
    run(appDir, port = session_socket(), launch.browser = FALSE, ...)
    # The outer call would now complain that app.R has not returned an app.
    if (depth > 1) quit(save = "no")
  }
}

session_socket <- function() structure(Sys.getenv("CARREL_SOCKET"), mask = strtoi(Sys.getenv("CARREL_UMASK"), 8L))

stop_if_endless <- function(depth) {
  if (depth > MAX_NESTED_RUNS)
    stop("app.R calls runApp() on its own directory, so it starts itself endlessly. ",
      "Remove that call, and end app.R with shinyApp(ui, server).", call. = FALSE)
}

# Many apps stop R in session$onSessionEnded(), but a reload also ends a Shiny session.
unless_reloaded <- function(stop_app) {
  force(stop_app)
  cancel <- function() NULL
  function(...) {
    if (!any(vapply(sys.calls(), closes_page, TRUE))) return(stop_app(...))
    arguments <- list(...)
    message("carrel: the app asked to stop because a page was closed; it will stop in ", RELOAD_SECONDS, " s unless a page is open")
    cancel()
    cancel <<- later::later(function() if (open_pages() == 0) do.call(stop_app, arguments), RELOAD_SECONDS)
    invisible()
  }
}

closes_page <- function(call) is.call(call[[1]]) && identical(call[[1]][[length(call[[1]])]], quote(wsClosed))

open_pages <- function() asNamespace("shiny")$appsByToken$size()

# Shiny calls these two functions for enableBookmarking("server"). Source: shiny, R/bookmark-state.R.
save_bookmark <- function(id, callback) {
  directory <- bookmark_directories(id)[1]
  if (is_temporary(dirname(directory)) || !dir.create(directory, showWarnings = FALSE, recursive = TRUE))
    stop("could not store the bookmark. The app needs the setting `storage: true` in its carrel.yaml, and free disk space.")
  callback(directory)
}

load_bookmark <- function(id, callback) {
  directories <- bookmark_directories(id)
  callback(c(directories[dir.exists(directories)], directories)[1])
}

# The app's own directory may contain bookmarks from the time before the app had storage.
bookmark_directories <- function(id) {
  if (!grepl("^[[:alnum:]]{1,64}$", id)) stop("Invalid bookmark ID.")
  file.path(setdiff(c(Sys.getenv("CARREL_DATA_DIR"), Sys.getenv("CARREL_APP")), ""), "shiny_bookmarks", id)
}

is_temporary <- function(path) {
  copy <- Sys.getenv("CARREL_WORKING_COPY")
  nzchar(copy) && startsWith(normalizePath(path, mustWork = FALSE), copy)
}

explain_config <- function() {
  if (nzchar(Sys.getenv("R_CONFIG_ACTIVE")) || file.access("config.yml", 4) != 0) return()
  if (any(grepl("^rsconnect:", readLines("config.yml", 10000, warn = FALSE), useBytes = TRUE)))
    message("carrel: config.yml has an `rsconnect` section, but the app uses the `default` section. ",
      "To change this, add `env: {R_CONFIG_ACTIVE: rsconnect}` to the app's settings.")
}

# The warm parent of a Shiny app. It loads the app once, checks that forking is safe, and then forks an R process for
# each session (child.pl). See docs/adr/0030-forked-shiny-sessions.md.
#
# R lacks two functions, so they are called in the C library: setsid starts a process session, and creat replaces the
# closed standard output. The file already exists, so creat ignores the mode.

REFUSED <- 75L # the status of a parent that must not fork; EX_TEMPFAIL of sysexits.h
MOST_NAMED <- 3
MOST_ENVIRON <- 2^18
COMPILE_AFTER <- 5 # seconds

# @param directory the app's directory
# @param requests  the FIFO to create; each session writes one line with a process ID and two pipes
# @param ready     receives one line when the parent accepts requests
parent <- function(directory, requests, ready) {
  force(list(directory, requests, ready))
  Sys.unsetenv(c("CARREL_PARENT", "CARREL_READY"))
  suppressPackageStartupMessages(require("shiny", quietly = TRUE))
  read_functions()
  here <- environment(parent)
  for (name in ls(here)) if (is.function(here[[name]])) here[[name]] <- compiler::cmpfun(here[[name]])
  calls <- c_library()
  begun <- environ("self")
  before <- held()
  options(carrel.before.run = function() refuse("app.R calls runApp() instead of ending with shinyApp()"))
  app <- load_app(directory)
  options(carrel.before.run = NULL)
  for (generation in 1:2) gc() # A child's minor collections skip old objects, so their memory stays shared.
  why <- more(before, held())
  if (length(why) > 0) refuse(why)
  jit <- compiler::enableJIT(-1L)
  # A child that cannot use this directory creates its own, which it can safely delete when it exits.
  Sys.chmod(tempdir(), "0500")
  asked <- fifo(requests, "w+", blocking = TRUE)
  say("ready", ready)
  repeat {
    words <- strsplit(readLines(asked, 1L), " ", fixed = TRUE)
    if (length(words) == 0) next # The read is interrupted when a child exits.
    forked <- tryCatch(parallel:::mcfork(estranged = TRUE), error = function(e) message("could not fork: ", conditionMessage(e)))
    if (is.null(forked)) try(tell(words[[1]], "no"), silent = TRUE)
    if (inherits(forked, "masterProcess")) {
      close(asked)
      child(words[[1]], app, begun, calls, jit)
    }
  }
}

refuse <- function(reasons) {
  message("carrel fork: ", paste(reasons, collapse = ", "))
  quit(save = "no", status = REFUSED)
}

# R loads a package's functions lazily. Only those that every start needs are preloaded, because loading all of shiny
# would double the parent's size.
read_functions <- function() {
  for (package in c("httpuv", "later", "promises", "R6")) touch(asNamespace(package))
  touch(asNamespace("shiny"), START)
}

START <- c("runApp", "startApp", "serviceApp", "as.shiny.appobj", "as.shiny.appobj.shiny.appobj", "createAppHandlers",
  "initCurrentAppState", "clearCurrentAppState", "captureAppOptions", "applyCapturedAppOptions", "captureStackTraces",
  "createStackTracePromiseDomain", "doCaptureStack", "withLogErrors", "withPrivateSeed", "createUniqueId",
  "flushPendingSessions", "flushReact", ".getReactiveEnvironment", "ReactiveEnvironment", "PriorityQueue", "timerCallbacks",
  "scheduleTask", "callAppHook", "Callbacks", "loadSharedSecret", "setShowcaseDefault", "workerId", "valueWithVisible",
  "sessionHandler", "staticHandler", "resourcePathHandler", "reactLogHandler", "hybrid_chain", "isRunning", "inShinyServer")

touch <- function(namespace, names = ls(namespace, all.names = TRUE)) {
  for (name in names)
    if (exists(name, namespace, inherits = FALSE) && !bindingIsActive(name, namespace)) get(name, namespace)
}

# Loads the app as Shiny and runApp would. It also requests the page, as Carrel's readiness check does, because that
# reads ui.R and compiles style sheets, which is slow.
load_app <- function(directory) {
  app <- shiny::shinyAppDir(directory)
  if (any(tolower(list.files(directory)) == "server.r")) {
    app$onStart() # global.R and R/*.R
    app$onStart <- function() setwd(directory)
    app$serverFuncSource()
  }
  description <- file.path(directory, "DESCRIPTION") # runApp reads this only when it is given a directory.
  if (file.exists(description) && identical(read.dcf(description, "DisplayMode")[[1]], "Showcase"))
    app$options$display.mode <- "showcase"
  request <- list(REQUEST_METHOD = "GET", PATH_INFO = "/", QUERY_STRING = "", HTTP_HOST = "localhost")
  try(app$httpHandler(list2env(request, parent = emptyenv())), silent = TRUE)
  app
}

c_library <- function() {
  maps <- readLines("/proc/self/maps")
  file <- unique(sub("^[^/]*", "", grep("/(libc[.-][^/]*so|ld-musl-)[^/]*$", maps, value = TRUE)))
  library <- dyn.load(file[1])
  sapply(c("setsid", "creat", "pipe"), getNativeSymbolInfo, library, simplify = FALSE)
}

# @return the initial environment variables of a process, by name
environ <- function(pid) {
  bytes <- readBin(file.path("/proc", pid, "environ"), "raw", MOST_ENVIRON)
  bytes[bytes == 0] <- as.raw(1)
  texts <- strsplit(rawToChar(bytes), "\001", fixed = TRUE)[[1]]
  at <- regexpr("=", texts, fixed = TRUE)
  stats::setNames(substring(texts, at + 1), substring(texts, 1, at - 1))
}

# Lists the resources that a fork would break: open file descriptors and threads.
held <- function() {
  numbers <- list.files("/proc/self/fd")
  files <- stats::setNames(Sys.readlink(file.path("/proc/self/fd", numbers)), numbers)
  list(files = files[!is.na(files) & nzchar(files)], threads = length(list.files("/proc/self/task")))
}

# @return a description of the resources that were acquired in between
more <- function(before, now) {
  files <- now$files[!paste(names(now$files), now$files) %in% paste(names(before$files), before$files)]
  files <- files[!files %in% c("/dev/null", "/dev/urandom", "/dev/random")]
  kind <- ifelse(startsWith(files, "socket:"), "a connection", ifelse(startsWith(files, "/"), files, sub(":.*", "", files)))
  threads <- now$threads - before$threads
  c(
    if (length(files) > 0) paste("the app left files or connections open after loading:",
      paste(utils::head(unique(kind), MOST_NAMED), collapse = ", ")),
    if (threads > 0) paste("the app started", threads, if (threads == 1) "thread" else "threads", "while loading")
  )
}

# Sends a message to child.pl. Fails if that process has exited.
tell <- function(asker, ...) say(paste(...), file.path("/proc", asker[1], "fd", asker[3]))

# Writes a line to a pipe in a single write.
say <- function(line, path) {
  pipe <- file(path, "w", raw = TRUE)
  on.exit(close(pipe))
  writeLines(line, pipe)
}

# Runs one session's R process. If it fails before reporting its pid, the session starts without a fork.
child <- function(asker, app, begun, calls, jit) {
  status <- 1L
  tryCatch({
    .C(calls$setsid)
    mine <- environ(asker[1])
    mark(mine[["CARREL_SESSION"]])
    own_pipes(calls)
    speak(file.path("/proc", asker[1], "fd", asker[2]), calls)
    # Keep the values that the app set while loading.
    changed <- mine[is.na(begun[names(mine)]) | mine != begun[names(mine)]]
    do.call(Sys.setenv, as.list(changed))
    tempdir(check = TRUE)
    suppressWarnings(rm(".Random.seed", envir = globalenv()))
    globals <- asNamespace("shiny")$.globals
    if (is.environment(globals)) globals$ownSeed <- NULL
    app <- in_working_copy(compiled_later(app, jit))
    tell(asker, "pid", Sys.getpid())
    reg.finalizer(environment(), function(...) tell(asker, "status", 0), onexit = TRUE) # The app called quit().
    shiny::runApp(app, port = structure(Sys.getenv("CARREL_SOCKET"), mask = strtoi(Sys.getenv("CARREL_UMASK"), 8L)),
      launch.browser = FALSE)
    status <- 0L
  }, interrupt = function(e) NULL, error = function(e) message("Error: ", conditionMessage(e)))
  try(tell(asker, "status", status), silent = TRUE)
  parallel:::mcexit(status)
}

# The parent has loaded the app from its original directory.
in_working_copy <- function(app) {
  start <- app$onStart
  copy <- Sys.getenv("CARREL_WORKING_COPY")
  if (nzchar(copy)) app$onStart <- function() {
    if (!is.null(start)) start()
    setwd(copy)
  }
  app
}

# A forked R has its JIT compiler disabled, which speeds up the start and keeps memory shared. That slows down
# computations, so the compiler is enabled again after a user has loaded the page.
compiled_later <- function(app, jit) {
  server <- app$serverFuncSource
  asked <- FALSE
  app$serverFuncSource <- function(...) {
    if (!asked) later::later(function() compiler::enableJIT(jit), COMPILE_AFTER)
    asked <<- TRUE
    server(...)
  }
  app
}

# The launcher recognizes a session's processes by a marker in their initial environment, which the kernel reads from
# process memory. The old and the new marker have the same length.
mark <- function(session) {
  bytes <- readBin("/proc/self/environ", "raw", MOST_ENVIRON)
  name <- charToRaw("CARREL_SESSION=")
  at <- grepRaw(name, bytes, fixed = TRUE)
  stat <- strsplit(sub("^.*\\) ", "", readLines("/proc/self/stat")), " ", fixed = TRUE)[[1]]
  memory <- file("/proc/self/mem", "r+b", raw = TRUE)
  seek(memory, as.numeric(stat[48]) + at - 1 + length(name), "start", "write") # env_start is field 50 of proc(5)
  writeBin(charToRaw(session), memory)
  close(memory)
  now <- readBin("/proc/self/environ", "raw", MOST_ENVIRON)
  if (length(grepRaw(paste0("CARREL_SESSION=", session), now, fixed = TRUE)) == 0) stop("could not set CARREL_SESSION in the forked process")
}

# Some packages wake their own process through pipes (later has two), and inherited pipes would also wake sibling
# processes. New files get the lowest free descriptor, so no lower one may be free while the pipes are replaced.
own_pipes <- function(calls) {
  files <- held()$files
  numbers <- as.integer(names(files))
  pairs <- lapply(split(numbers, files), sort)
  pairs <- pairs[startsWith(names(pairs), "pipe:") & lengths(pairs) == 2] # A wake-up pipe has both ends in this process.
  if (length(pairs) == 0) return()
  pairs <- pairs[order(vapply(pairs, min, 1L))]
  free <- setdiff(seq_len(max(unlist(pairs))), numbers)
  for (number in free) open_file("/dev/null", calls)
  parallel:::closeFD(unlist(pairs))
  for (pair in pairs) if (!identical(.C(calls$pipe, integer(2))[[1]], pair)) stop("could not replace the pipes of the forked process")
  if (length(free) > 0) parallel:::closeFD(free)
}

# Opens an existing file for writing.
open_file <- function(path, calls) .C(calls$creat, c(charToRaw(path), as.raw(0)), raw(8))

# Redirects standard output and error, including those of C code and child processes.
speak <- function(path, calls) {
  parallel:::closeFD(1:2)
  for (number in 1:2) open_file(path, calls)
  if (!identical(unname(held()$files[c("1", "2")]), rep(Sys.readlink(path), 2))) stop("could not redirect the output of the forked process")
}

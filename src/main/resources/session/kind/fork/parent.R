# The warm parent of a Shiny app: loads the app once, looks whether that can be forked, then forks an R for each session
# that asks (child.pl). See docs/adr/0030-forked-shiny-sessions.md.
#
# Two things R has no words for are asked of the C library itself: a session of its own (setsid), and a file that takes
# the place of the closed standard output (creat; the file is there, so its mode means nothing).

REFUSED <- 75L # the status of a parent that must not fork; EX_TEMPFAIL of sysexits.h
MOST_NAMED <- 3
MOST_ENVIRON <- 2^18
COMPILE_AFTER <- 5 # seconds

# @param directory of the app
# @param requests  a fifo that is made here; a line for each session: a process, and two of its pipes
# @param ready     gets one line when it may be asked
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
  for (generation in 1:2) gc() # what is old isn't touched by a child's small collections, so it stays shared
  why <- more(before, held())
  if (length(why) > 0) refuse(why)
  jit <- compiler::enableJIT(-1L)
  # a child that finds this one closed makes one of its own, where it may leave what it wants and remove it when it ends
  Sys.chmod(tempdir(), "0500")
  asked <- fifo(requests, "w+", blocking = TRUE)
  say("ready", ready)
  repeat {
    words <- strsplit(readLines(asked, 1L), " ", fixed = TRUE)
    if (length(words) == 0) next # a child's end interrupts the reading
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

# R reads a function of a package when it is first used. Those that every start uses are read here once; all of shiny would
# double the parent.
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

# Shiny's own way to load a directory, and what runApp would do at its start where that loads something. The page is asked
# for as Carrel does before it calls a session ready: that reads ui.R, and makes style sheets that take long.
load_app <- function(directory) {
  app <- shiny::shinyAppDir(directory)
  if (any(tolower(list.files(directory)) == "server.r")) {
    app$onStart() # global.R and R/*.R
    app$onStart <- function() setwd(directory)
    app$serverFuncSource()
  }
  description <- file.path(directory, "DESCRIPTION") # runApp reads it of a directory only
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

# @return what a process was started with, by name
environ <- function(pid) {
  bytes <- readBin(file.path("/proc", pid, "environ"), "raw", MOST_ENVIRON)
  bytes[bytes == 0] <- as.raw(1)
  texts <- strsplit(rawToChar(bytes), "\001", fixed = TRUE)[[1]]
  at <- regexpr("=", texts, fixed = TRUE)
  stats::setNames(substring(texts, at + 1), substring(texts, 1, at - 1))
}

# What a fork would tear: files that are open, by number, and threads, which no child has.
held <- function() {
  numbers <- list.files("/proc/self/fd")
  files <- stats::setNames(Sys.readlink(file.path("/proc/self/fd", numbers)), numbers)
  list(files = files[!is.na(files) & nzchar(files)], threads = length(list.files("/proc/self/task")))
}

# @return in words, what is held now and wasn't before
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

# To child.pl. Whoever isn't there any more can't be told, and that is an error.
tell <- function(asker, ...) say(paste(...), file.path("/proc", asker[1], "fd", asker[3]))

# A line into a pipe, in one write.
say <- function(line, path) {
  pipe <- file(path, "w", raw = TRUE)
  on.exit(close(pipe))
  writeLines(line, pipe)
}

# The R of one session. What fails before it has told its pid leaves the session to start the ordinary way.
child <- function(asker, app, begun, calls, jit) {
  status <- 1L
  tryCatch({
    .C(calls$setsid)
    mine <- environ(asker[1])
    mark(mine[["CARREL_SESSION"]])
    own_pipes(calls)
    speak(file.path("/proc", asker[1], "fd", asker[2]), calls)
    # what the app has set while it was loaded stays
    changed <- mine[is.na(begun[names(mine)]) | mine != begun[names(mine)]]
    do.call(Sys.setenv, as.list(changed))
    tempdir(check = TRUE)
    suppressWarnings(rm(".Random.seed", envir = globalenv()))
    globals <- asNamespace("shiny")$.globals
    if (is.environment(globals)) globals$ownSeed <- NULL
    app <- in_working_copy(compiled_later(app, jit))
    tell(asker, "pid", Sys.getpid())
    reg.finalizer(environment(), function(...) tell(asker, "status", 0), onexit = TRUE) # it was left by quit()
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

# A forked R compiles nothing. That makes its start quick and keeps pages shared, and is wrong for an app that computes: so
# it is taken back when somebody has come, and has seen the page.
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

# By its marker a process is known as its session's (launch/process/Members): the environment it was started with, which
# the kernel reads from its memory. Both names are of one length.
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

# Pipes by which packages wake their own process (later has two) would wake its siblings. New files get the lowest free
# numbers: so while these are replaced, no other number below them may be free.
own_pipes <- function(calls) {
  files <- held()$files
  numbers <- as.integer(names(files))
  pairs <- lapply(split(numbers, files), sort)
  pairs <- pairs[startsWith(names(pairs), "pipe:") & lengths(pairs) == 2] # who holds one end doesn't wake itself
  if (length(pairs) == 0) return()
  pairs <- pairs[order(vapply(pairs, min, 1L))]
  free <- setdiff(seq_len(max(unlist(pairs))), numbers)
  for (number in free) open_file("/dev/null", calls)
  parallel:::closeFD(unlist(pairs))
  for (pair in pairs) if (!identical(.C(calls$pipe, integer(2))[[1]], pair)) stop("could not replace the pipes of the forked process")
  if (length(free) > 0) parallel:::closeFD(free)
}

# One that is there, for writing.
open_file <- function(path, calls) .C(calls$creat, c(charToRaw(path), as.raw(0)), raw(8))

# Standard output and error, also those of C code and of programs it starts.
speak <- function(path, calls) {
  parallel:::closeFD(1:2)
  for (number in 1:2) open_file(path, calls)
  if (!identical(unname(held()$files[c("1", "2")]), rep(Sys.readlink(path), 2))) stop("could not redirect the output of the forked process")
}

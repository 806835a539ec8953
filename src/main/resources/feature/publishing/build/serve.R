# Serves the app in the working directory on a socket: Rscript serve.R plumber | quarto SOCKET
local({
  kind <- commandArgs(TRUE)[1]
  socket <- commandArgs(TRUE)[2]
  # Allow the session's user and the directory's group, which is the gateway's.
  mask <- strtoi("007", 8L)

  # An API without a start page redirects to its documentation.
  with_first_page <- function(api) list(
    onHeaders = api$onHeaders,
    onWSOpen = api$onWSOpen,
    call = function(request) {
      answer <- api$call(request)
      if (request$PATH_INFO != "/" || !is.list(answer) || !isTRUE(answer$status == 404)) return(answer)
      list(status = 302L, headers = list(Location = "__docs__/"), body = "")
    })

  # plumber mounts its documentation and runs its hooks only when it is about to listen on a port.
  plumber <- function() {
    utils::assignInNamespace("runServer", ns = "httpuv", function(host, port, app, ...) {
      httpuv::startPipeServer(socket, mask, with_first_page(app))
      httpuv::service(0)
    })
    entry <- Sys.getenv("CARREL_ENTRY")
    api <- if (tolower(entry) == "entrypoint.r") plumber::plumb(dir = ".") else plumber::plumb(entry)
    api$run(port = 8000)
  }

  quarto <- function() {
    Sys.setenv(RMARKDOWN_RUN_PRERENDER = "0")
    rmarkdown::run(Sys.getenv("CARREL_ENTRY"), auto_reload = FALSE,
      shiny_args = list(port = structure(socket, mask = mask), launch.browser = FALSE))
  }

  switch(kind, plumber = plumber(), quarto = quarto())
})

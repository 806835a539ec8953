# Rserve forks one R process for each connection, and all of them share the parent's temporary directory.
# R deletes that directory when it quits, which a child does on quit() and when its client leaves before a response.
local({
  parent <- Sys.getpid()
  restore <- function() dir.create(tempdir(), showWarnings = FALSE, mode = "0700")

  # R runs exit finalizers, newest first, just before it deletes the directory. Base R has no other way to skip that step.
  reg.finalizer(baseenv(), onexit = TRUE, function(unused) {
    if (Sys.getpid() != parent) {
      try(grDevices::graphics.off(), silent = TRUE)
      try(closeAllConnections(), silent = TRUE)
      tools::pskill(Sys.getpid(), tools::SIGKILL)
    }
  })

  # Some clients delete the directory themselves to clean up. The parent calls this hook for each new connection.
  if (!exists(".Rserve.served", globalenv(), inherits = FALSE)) assign(".Rserve.served", restore, globalenv())
}, envir = new.env(parent = baseenv()))

# Repository functions for look.R and install.R. Neither script runs a package's code before installing it.

# Posit Package Manager serves binaries to clients that state their R version ("Serving Package Binaries").
options(warn = 1, HTTPUserAgent = sprintf("R/%s R (%s)", getRversion(),
  paste(getRversion(), R.version$platform, R.version$arch, R.version$os)))

result <- file.path(Sys.getenv("TMPDIR"), "result")
words <- function(variable) strsplit(Sys.getenv(variable), " ", fixed = TRUE)[[1]]

# @return the package's directory in the archive at this URL, or NULL if there is none
unpack <- function(address, inside = "") {
  archive <- tempfile(fileext = ".tar.gz")
  into <- tempfile()
  on.exit(unlink(archive))
  options(timeout = 3600) # The build has its own timeout.
  got <- tryCatch(download.file(address, archive, mode = "wb", quiet = TRUE) == 0, error = function(e) FALSE)
  if (!got || untar(archive, exdir = into) != 0) return(NULL)
  found <- Filter(file.exists, file.path(list.dirs(into, recursive = FALSE), inside, "DESCRIPTION"))
  if (length(found) == 1) dirname(found)
}

# What look.R and install.R know of repositories. Neither runs anything of a package before it is installed.

# A package manager sends binaries to who names its R (Posit Package Manager, "Serving Package Binaries").
options(warn = 1, HTTPUserAgent = sprintf("R/%s R (%s)", getRversion(),
  paste(getRversion(), R.version$platform, R.version$arch, R.version$os)))

result <- file.path(Sys.getenv("TMPDIR"), "result")
words <- function(variable) strsplit(Sys.getenv(variable), " ", fixed = TRUE)[[1]]

# @return the directory of the package in the archive at this address; NULL where there is none
unpack <- function(address, inside = "") {
  archive <- tempfile(fileext = ".tar.gz")
  into <- tempfile()
  on.exit(unlink(archive))
  options(timeout = 3600) # the build has a deadline of its own
  got <- tryCatch(download.file(address, archive, mode = "wb", quiet = TRUE) == 0, error = function(e) FALSE)
  if (!got || untar(archive, exdir = into) != 0) return(NULL)
  found <- Filter(file.exists, file.path(list.dirs(into, recursive = FALSE), inside, "DESCRIPTION"))
  if (length(found) == 1) dirname(found)
}

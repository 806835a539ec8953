# Lists the repositories' current packages, and any requested older versions, in result/OFFERS.
#   CARREL_REPOSITORIES  URLs in order of preference; defaults to R's configured repositories
#   CARREL_WANTED        name_version of each package
#   CARREL_UNDESCRIBED   the requested packages whose dependencies are unknown
source(file.path(Sys.getenv("CARREL_SCRIPTS"), "repository.R"))

index_seconds <- 30
fields <- c("Package", "Version", "Depends", "Imports", "LinkingTo")
offers <- matrix(character(), 0, length(fields) + 1, dimnames = list(NULL, c(fields, "Address")))
file_names <- function(packages) sprintf("%s_%s", packages[, "Package"], packages[, "Version"])

# Not all servers answer HEAD.
is_there <- function(address) {
  if (startsWith(address, "file://")) return(file.exists(substring(address, 8)))
  status <- tryCatch(attr(curlGetHeaders(address), "status"), error = function(e) 0)
  status == 200 || status != 404 && !is.null(unpack(address))
}

archived <- function(contrib, wanted) {
  name <- sub("_.*", "", wanted)
  address <- sprintf("%s/Archive/%s/%s.tar.gz", contrib, name, wanted)
  if (!is_there(address)) return(NULL)
  if (!wanted %in% words("CARREL_UNDESCRIBED")) return(c(name, sub(".*_", "", wanted), NA, NA, NA, address))
  directory <- unpack(address)
  on.exit(unlink(directory, recursive = TRUE))
  if (!is.null(directory)) c(read.dcf(file.path(directory, "DESCRIPTION"), fields), address)
}

# Replaces "Bioconductor-3.16" with the repositories of that release, in the layout that BiocManager uses.
expand_bioconductor <- function(address) {
  if (!startsWith(address, "Bioconductor-")) return(address)
  if (is.null(getOption("BioC_mirror"))) chooseBioCmirror(ind = 1, local.only = TRUE)
  file.path(sub("/$", "", getOption("BioC_mirror")), "packages", sub(".*-", "", address),
    c("bioc", "data/annotation", "data/experiment", "workflows"))
}

repositories <- unlist(lapply(words("CARREL_REPOSITORIES"), expand_bioconductor))
if (!length(repositories)) repositories <- setdiff(getOption("repos"), "@CRAN@")
answering <- character()
for (contrib in contrib.url(repositories, "source")) {
  options(timeout = index_seconds)
  current <- tryCatch(suppressWarnings(available.packages(contrib, filters = "R_version")), error = function(e) NULL)
  if (!NROW(current)) {
    message("The repository ", sub("//[^/]*@", "//", contrib), " is unreachable or lists no packages.")
    next
  }
  answering <- c(answering, contrib)
  file <- ifelse(is.na(current[, "File"]), paste0(file_names(current), ".tar.gz"), current[, "File"])
  offers <- rbind(offers, cbind(current[, fields, drop = FALSE], paste0(current[, "Repository"], "/", file)))
}
for (contrib in answering)
  for (wanted in setdiff(words("CARREL_WANTED"), file_names(offers))) offers <- rbind(offers, archived(contrib, wanted))
write.dcf(offers, file.path(result, "OFFERS"), keep.white = colnames(offers))

# Renders the R Markdown document CARREL_ENTRY, or its site, and writes the input of keep-output.pl to $TMPDIR/rendered.
# Nothing is global, because a document may clear the global environment.
local({
  rendered <- file.path(Sys.getenv("TMPDIR"), "rendered")
  given <- Sys.getenv("CARREL_PARAMETERS")
  warn <- function(...) message("Warning: ", ...)
  fail <- function(...) stop(..., call. = FALSE)

  # Returns a value as its owner typed it. as.character() would return "1e+05" and "TRUE".
  as_typed <- function(value) {
    if (is.logical(value)) tolower(value) else vapply(value, format, "", scientific = FALSE, digits = 15)
  }

  # Converts text to the type of the parameter's default. It never parses the text as R code.
  convert <- function(name, value, default) {
    if (!is.character(value)) return(if (is.character(default)) as_typed(value) else value)
    converter <- switch(class(default)[1],
      Date = as.Date,
      POSIXct = function(text) as.POSIXct(sub("T", " ", text), tz = c(attr(default, "tzone"), "")[1]),
      integer = ,
      numeric = as.numeric,
      logical = as.logical,
      identity
    )
    converted <- tryCatch(converter(value), condition = function(problem) NA)
    if (anyNA(converted))
      fail("the parameter ", name, " needs a value like ", format(default)[1], ", but is ", toString(value))
    converted
  }

  parameters <- function(source) {
    if (!nzchar(given)) return(NULL)
    values <- jsonlite::parse_json(given, simplifyVector = TRUE)
    declared <- knitr::knit_params(xfun::read_utf8(source))
    for (name in setdiff(names(values), names(declared)))
      fail("the document has no parameter ", name, "; declare it under `params`, or remove its value")
    Map(function(name, value) convert(name, value, declared[[name]]$value), names(values), values)
  }

  # `resource_files` also lists private inputs, such as data and settings. Only the parts of a page count as declared.
  web_resources <- function(source) {
    entries <- rmarkdown::yaml_front_matter(source)$resource_files
    paths <- Sys.glob(as.character(unlist(lapply(entries, function(it) if (is.list(it)) names(it)[1] else it))))
    files <- c(paths[!dir.exists(paths)], list.files(paths, full.names = TRUE, recursive = TRUE))
    is_web <- grepl("[.](css|m?js|gif|jpe?g|png|svg|webp|mp[34]|wav|webm|woff2?|ttf)$", files, ignore.case = TRUE)
    if (!all(is_web))
      message("Readers get these resource_files only if the page links to them or rsc_output_files lists them: ",
              toString(files[!is_web], width = 500))
    files[is_web]
  }

  document <- function(source) {
    setwd(dirname(source))
    name <- basename(source)
    output <- rmarkdown::render(name, params = parameters(name), envir = new.env(parent = globalenv()))
    metadata <- attr(output, "rmd_output_metadata")
    # Other fields belong to other programs, and can hold any R object.
    metadata <- metadata[grepl("^rsc_", names(metadata))]
    if (length(metadata))
      jsonlite::write_json(metadata, ".output_metadata.json", auto_unbox = TRUE, null = "null", force = TRUE)
    page <- basename(output)
    supporting <- Filter(dir.exists, sub("[.][^.]*$", "_files", page))
    c("", file.path(dirname(source), page), supporting, web_resources(name))
  }

  site <- function(generator) {
    if (nzchar(given)) fail("an R Markdown site cannot have parameters; remove their values")
    text <- unlist(lapply(list.files(pattern = "[.][Rr]md$"), readLines, warn = FALSE))
    if (any(grepl("output_metadata|attach_connect_email|suppress_scheduled_email", text, useBytes = TRUE)))
      warn("a site's email settings and rsc_output_files are ignored. They work only in a single document.")
    rmarkdown::render_site(envir = globalenv())
    if (normalizePath(generator$output_dir) != getwd()) return(c(generator$output_dir, "index.html"))
    # The pages are among the sources. Declare what rmarkdown would have copied to a separate directory.
    config <- rmarkdown::site_config(".")
    c("", "index.html", rmarkdown::site_resources(".", config$include, config$exclude))
  }

  generator <- rmarkdown::site_generator(".")
  lines <- if (is.null(generator)) document(Sys.getenv("CARREL_ENTRY")) else site(generator)
  writeLines(lines, rendered)
})

# Renders the R Markdown document CARREL_ENTRY, or its site, into result/ without the sources.
# result/.entry names the start page.
result <- file.path(Sys.getenv("TMPDIR"), "result")

site <- function(generator) {
  rmarkdown::render_site(envir = globalenv())
  file.copy(list.files(generator$output_dir, full.names = TRUE), result, recursive = TRUE)
  "index.html"
}

document <- function(source) {
  setwd(dirname(source))
  output <- basename(rmarkdown::render(basename(source), envir = new.env(parent = globalenv())))
  used <- if (grepl("[.]html?$", output)) with(rmarkdown::find_external_resources(output), path[web])
  for (file in c(output, Filter(file.exists, c(used, sub("[.][^.]*$", "_files", output))))) {
    into <- file.path(result, dirname(file))
    dir.create(into, showWarnings = FALSE, recursive = TRUE)
    file.copy(file, into, recursive = TRUE)
  }
  output
}

local({
  generator <- rmarkdown::site_generator(".")
  first <- if (is.null(generator)) document(Sys.getenv("CARREL_ENTRY")) else site(generator)
  writeLines(first, file.path(result, ".entry"))
})

# Stands in the place of a published app's .Rprofile, and runs all of that but what activates renv or packrat: the
# packages are installed, and those would look for them elsewhere.
if (file.exists(".Rprofile")) local({
  activates <- "renv/activate[.]R|packrat/init[.]R|\"(renv|packrat)\", *\"(activate|init)[.]R\"|renv::(activate|load|autoload)|packrat::on"
  without <- function(code) {
    if (!is.call(code)) return(code)
    if (is.name(code[[1]]) && as.character(code[[1]]) %in% c("{", "if", "local")) return(as.call(lapply(code, without)))
    if (any(grepl(activates, deparse(code))) && !identical(code[[1]], quote(file.exists))) NULL else code
  }
  lines <- sub("^\ufeff", "", readLines(".Rprofile", warn = FALSE, encoding = "UTF-8"))
  for (code in parse(text = lines, keep.source = FALSE)) eval(without(code), globalenv())
})

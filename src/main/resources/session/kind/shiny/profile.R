# Replaces a published app's .Rprofile. It runs the original except for the activation of renv or packrat, which would
# look for the installed packages in the wrong place.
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

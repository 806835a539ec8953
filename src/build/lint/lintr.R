# Checks the R files that the arguments name, with lintr's default rules and the project's line length.
options(warn = 1)
linters <- lintr::linters_with_defaults(line_length_linter = lintr::line_length_linter(120))
problems <- 0
for (file in commandArgs(trailingOnly = TRUE)) {
  for (found in lintr::lint(file, linters = linters, parse_settings = FALSE)) {
    cat(sprintf("%s:%d:%d: %s (%s)\n", file, found$line_number, found$column_number, found$message, found$linter))
    problems <- problems + 1
  }
}
quit(status = if (problems > 0) 1 else 0)

# Shows the agent that R is working for its user, even if R gets no CPU time or waits for a database. A busy R cannot
# answer requests, so the signal is a file next to the socket (ShinyDriver.isWorking).

# Work that starts later than this after a page's last request comes from a timer. It must not keep a forgotten
# dashboard running.
REQUEST_SECONDS <- 60

now <- function() as.numeric(Sys.time())

# R counts as busy at least until it returns to its event loop.
work_requested <- function(links) {
  links$requested <- now()
  signal_busy(links, TRUE)
  review_later(links)
}

# Shiny stays busy while it waits for a promise. An output that waits for an ExtendedTask has persistent progress.
track_work <- function(links, room, message) {
  if (starts_with(message, '{"busy":')) set_task(links, room, ".session", startsWith(message, '{"busy":"busy"'))
  else if (starts_with(message, c('{"progress":{"type":"binding"', '{"recalculating":'))) track_output(links, room, message)
}

track_output <- function(links, room, message) {
  name <- sub('^.*?"(?:id|name)":"([^"]*)".*', "\\1", as.character(message), perl = TRUE)
  if (grepl('"persistent":true', message, fixed = TRUE)) set_task(links, room, name, TRUE)
  else if (name %in% room$tasks && !grepl('"recalculated"', message, fixed = TRUE)) set_task(links, room, name, FALSE)
}

set_task <- function(links, room, name, is_running) {
  counts <- is_running && now() - links$requested < REQUEST_SECONDS
  room$tasks <- c(room$tasks[room$tasks != name], name[counts])
  if (counts) signal_busy(links, TRUE)
  review_later(links)
}

review_later <- function(links) {
  if (links$busy) later::later(function() signal_busy(links, any(vapply(as.list(links$open), has_tasks, TRUE))))
}

has_tasks <- function(page) length(page$room$tasks) > 0

# With seats, one user's work would keep the seats of all other users occupied.
signal_busy <- function(links, busy) {
  if (links$has_seats || busy == links$busy) return(invisible())
  links$busy <- busy
  if (busy) file.create(busy_file(), showWarnings = FALSE) else unlink(busy_file())
}

# A forked session gets its socket after this code was loaded.
busy_file <- function() paste0(Sys.getenv("CARREL_SOCKET"), ".busy")

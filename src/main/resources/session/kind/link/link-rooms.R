# A room is one Shiny session and the pages that show it. It normally has one page. Guests join the owner's room, so the
# app's server code runs once for everybody (docs/adr/0050). The gateway states each page's role in a header that
# browsers cannot set.
#
# The leading page talks to Shiny as usual. The other pages may only send what a person has changed (mirror.js), and
# nothing from a view-only page reaches Shiny.

INIT <- '{"method":"init",'
UPDATE <- '{"method":"update",'
EDIT <- '{"method":"edit",'

# @return owner, work or view
role_of <- function(request) {
  role <- request$HTTP_X_CARREL_ROLE
  if (is.null(role)) "owner" else if (identical(role, "work")) "work" else "view"
}

is_guest <- function(page) page$role != "owner"

can_edit <- function(page) page$role != "view"

starts_with <- function(message, prefixes) is.character(message) && any(startsWith(message, prefixes))

# A document can embed several apps, and each of them has its own path.
pages_at <- function(links, path) Filter(function(page) identical(page$request$PATH_INFO, path), as.list(links$open))

# If there are guests, the choice of a room waits for the page's first message, which contains its query string.
page_opened <- function(links, page) {
  if (!any(vapply(pages_at(links, page$request$PATH_INFO), is_guest, TRUE))) open_room(links, page)
}

from_page <- function(links, page, binary, message) {
  if (is.null(page$room)) return(if (starts_with(message, INIT)) choose_room(links, page, message))
  if (accepts(page, message)) deliver(links, page, binary, as_update(message))
}

accepts <- function(page, message) identical(page, page$room$leader) || can_edit(page) && !starts_with(message, c(INIT, UPDATE))

as_update <- function(message) if (starts_with(message, EDIT)) sub(EDIT, UPDATE, message, fixed = TRUE) else message

choose_room <- function(links, page, init) {
  pages <- pages_at(links, page$request$PATH_INFO)
  rooms <- Filter(function(room) suits(room, page, init), lapply(pages, function(other) other$room))
  if (length(rooms) > 0) return(join(links, page, rooms[[which.max(vapply(rooms, function(room) room$used, 0))]]))
  if (!can_edit(page)) return(wait_for_owner(links, page))
  room <- open_room(links, page)
  if (!page$over) deliver(links, page, FALSE, init)
  if (page$over) return(invisible())
  assign_roles(links, room)
  for (guest in Filter(is_guest, pages)) if (!identical(guest, page)) move(links, guest, room)
}

# An owner never works in a Shiny session that has a guest's name, and another query string asks for another state.
suits <- function(room, page, init) {
  if (is.null(room) || !room$joinable) return(FALSE)
  if (is_guest(page)) return(TRUE)
  query <- function(inputs) unname(inputs['".clientdata_url_search"'])
  room$is_owners && any(vapply(room$pages, is_guest, TRUE)) && identical(query(inputs_of(init)), query(current_inputs(room$replay)))
}

# A page that has shown another Shiny session must start from the app's empty page again.
move <- function(links, guest, room) {
  if (!is.null(guest$room)) guest$room$joinable <- FALSE
  if (isTRUE(guest$has_content)) give(links, guest, '{"reload":true}') else if (isTRUE(guest$waits)) join(links, guest, room)
}

wait_for_owner <- function(links, page) {
  page$room <- NULL
  page$waits <- TRUE
  to_mirror(links, page, list(role = page$role, leads = FALSE, shared = TRUE, waits = TRUE))
}

open_room <- function(links, page) {
  room <- list2env(list(pages = list(page), leader = page, is_owners = !is_guest(page), joinable = !links$has_seats,
    used = now(), replay = new_replay(links$keep), on_message = list(), on_close = list()), parent = emptyenv())
  page$room <- room
  page$has_content <- TRUE
  if (inherits(try(links$serve(socket(links, room, page$request))), "try-error"))
    end(links, page, "the app failed while opening the page")
  room
}

# Shiny uses this object as the page's WebSocket, so it has the same members as httpuv's.
socket <- function(links, room, request) {
  socket <- new.env(parent = emptyenv())
  socket$request <- request
  socket$onMessage <- function(func) room$on_message <- c(room$on_message, func)
  socket$onClose <- function(func) room$on_close <- c(room$on_close, func)
  socket$send <- function(message) from_shiny(links, room, message)
  socket$close <- function(code = 1000L, reason = "") end_room(links, room, unhandled_error(), "the app closed the session")
  class(socket) <- "carrel_link_socket"
  socket
}

join <- function(links, page, room) {
  page$room <- room
  page$has_content <- page$joined <- TRUE
  room$pages <- c(room$pages, page)
  # The page follows until it has caught up. Otherwise, it would report its default values to Shiny.
  to_mirror(links, page, list(role = page$role, leads = FALSE, shared = TRUE))
  for (message in replay_messages(room$replay)) give(links, page, message)
  show_inputs(links, page, current_inputs(room$replay))
  assign_roles(links, room)
}

# Call this function when a page has joined, left, lost its connection or reconnected.
assign_roles <- function(links, room) {
  editors <- Filter(can_edit, room$pages)
  if (length(editors) == 0) return(invisible())
  room$leader <- c(Filter(function(page) !is.null(page$at), editors), editors)[[1]]
  for (page in room$pages)
    to_mirror(links, page, list(role = page$role, leads = identical(page, room$leader), shared = length(room$pages) > 1))
}

connection_changed <- function(links, page) if (length(page$room$pages) > 1) assign_roles(links, page$room)

# Shiny's script ignores this type of message, but passes it to mirror.js in order with all other messages.
to_mirror <- function(links, page, fields) give(links, page, jsonlite::toJSON(list(carrel = fields), auto_unbox = TRUE))

# The inputs are sent as a string, so that one page cannot add commands to a message for another page.
show_inputs <- function(links, page, inputs) {
  inputs <- inputs[!grepl('^"[.]clientdata_(?!carrel_)|:shiny[.]password"$', names(inputs), perl = TRUE)]
  if (length(inputs) > 0) to_mirror(links, page, list(inputs = json_object(inputs), received = page$received))
}

deliver <- function(links, page, binary, message) {
  room <- page$room
  note_sender(links, room, page)
  if (starts_with(message, c(INIT, UPDATE))) share_inputs(links, room, page, message)
  for (func in room$on_message) end_if_failed(links, room, try(func(binary, message)))
}

note_sender <- function(links, room, page) {
  room$sender <- page
  room$used <- now()
  work_requested(links)
}

# httpuv also ends a session whose handler has failed.
end_if_failed <- function(links, room, result) {
  if (inherits(result, "try-error")) end_room(links, room, attr(result, "condition"), "the app failed while handling a message")
}

share_inputs <- function(links, room, sender, message) {
  if (room$joinable) record(room$replay, message)
  for (page in room$pages) if (!identical(page, sender)) show_inputs(links, page, inputs_of(message))
}

from_shiny <- function(links, room, message) {
  track_work(links, room, message)
  if (room$joinable) remember(room, message)
  for (page in room$pages) if (is_for(page, room, message)) give(links, page, message)
}

remember <- function(room, message) {
  if (starts_with(message, REPLAYED)) record(room$replay, message)
  else if (starts_with(message, '{"reload":')) room$joinable <- FALSE
}

# A page that has joined later does not track the progress of outputs (acceptReplayedOutputs in mirror.js).
is_for <- function(page, room, message) {
  if (starts_with(message, '{"response":')) return(identical(page, room$sender))
  is.null(page$joined) || !starts_with(message, c('{"recalculating":', '{"progress":{"type":"binding"'))
}

# One failure is logged once, for the page that may read the most about it.
end_room <- function(links, room, error, otherwise) {
  force(error)
  pages <- room$pages[order(vapply(room$pages, is_guest, TRUE))]
  for (index in seq_along(pages)) end(links, pages[[index]], failure(pages[[index]], error, otherwise), quiet = index > 1)
}

# View-only pages do not keep a Shiny session running.
page_ended <- function(links, page) {
  room <- page$room
  if (is.null(room)) return(invisible())
  page$room <- NULL
  room$pages <- Filter(function(other) !identical(other, page), room$pages)
  if (any(vapply(room$pages, can_edit, TRUE))) assign_roles(links, room) else close_room(links, room)
}

# Shiny learns of the end in a separate callback, as it does from httpuv.
close_room <- function(links, room) {
  for (viewer in room$pages) wait_for_owner(links, viewer)
  room$pages <- room$on_message <- list()
  room$joinable <- FALSE
  room$replay <- NULL
  later::later(function() {
    work_requested(links)
    for (func in room$on_close)
      tryCatch(func(), error = function(e) links$log(paste("the app failed while closing the page:", conditionMessage(e))))
    room$on_close <- list()
  })
}

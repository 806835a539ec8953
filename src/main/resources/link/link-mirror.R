# Shows the pages of a session to each other while its user has let others in. Each page has a Shiny session of its own
# in this R; what a person changes in one page is set in the others (mirror.js), and the same inputs give the same
# outputs. Whoever may only look says nothing to Shiny here, whatever their browser sends: their Shiny session is told
# what the other pages show. Who they are the gateway says, in a header that no browser can set for them.

MIRROR_MOST <- 256 * 1024 # bytes that a page tells at once
WAITING_MOST <- 100 # times that others tell something before a viewer's page has begun
OWN_MOST <- 10000 # things that such a page has said of itself by then
# What a page says of itself and not of its user's doing: sizes, colours, what is visible.
PAGES_OWN <- "^[.]clientdata_(?!url_)"

# @return owner, work or view
role_of <- function(request) {
  role <- request$HTTP_X_CARREL_ROLE
  if (is.null(role)) "owner" else if (identical(role, "work")) "work" else "view"
}

show <- function(page, words) if (!is.null(page$at)) page$at$ws$send(paste0("s", words))

# A page has come or is back (`newcomer`), or one is gone. Pages of one person alone are as independent as ever.
pages_changed <- function(links, newcomer = NULL) {
  pages <- Filter(function(page) !is.null(page$at), mget(ls(links$open), links$open))
  shared <- any(vapply(pages, function(page) page$role != "owner", TRUE))
  if (!shared && !links$shared) return(invisible())
  links$shared <- shared
  for (page in pages) show(page, paste("role", if (shared) page$role else "alone"))
  if (!shared || is.null(newcomer)) return(invisible())
  tellers <- Filter(function(page) page$role != "view", pages)
  others <- Filter(function(page) !identical(page, newcomer), tellers)
  # the newcomer itself only where nobody else can: viewers may have waited for it
  for (teller in utils::head(if (length(others) > 0) others else tellers, 1)) show(teller, "tell")
  invisible()
}

# A page tells inputs, a JSON object by Shiny's names.
told <- function(links, at, bytes) {
  page <- at$link
  if (page$role == "view" || !links$shared) return(invisible())
  inputs <- tryCatch(rawToChar(bytes[-1]), error = function(e) "")
  if (length(bytes) > MIRROR_MOST || !startsWith(inputs, "{") || !endsWith(inputs, "}"))
    return(refuse(links, at, "invalid input values"))
  Encoding(inputs) <- "UTF-8"
  for (other in mget(ls(links$open), links$open)) {
    if (identical(other, page)) next
    show(other, paste("set", inputs))
    if (other$role == "view") watch(links, other, inputs)
  }
  invisible()
}

# Tells Shiny's session of a viewer what the others show. It begins with both that and the sizes of the viewer's page.
watch <- function(links, link, inputs = NULL) {
  if (link$began) return(deliver(links, link, FALSE, message_of("update", inputs)))
  if (length(link$awaits) < WAITING_MOST) link$awaits <- c(link$awaits, inputs)
  if (is.null(link$own) || length(link$awaits) == 0) return(invisible())
  awaits <- link$awaits
  link$awaits <- NULL
  link$began <- TRUE
  deliver(links, link, FALSE, message_of("init", c(object_of(link$own), awaits[1])))
  for (more in awaits[-1]) watch(links, link, more)
}

# What a viewer's page said to Shiny. @return the part of it that Shiny may hear, or NULL
only_own <- function(links, link, payload) {
  said <- tryCatch(jsonlite::fromJSON(payload, simplifyVector = FALSE), error = function(e) NULL)
  if (!is.list(said) || !is.list(said[["data"]]) || !isTRUE(said[["method"]] %in% c("init", "update"))) return(NULL)
  own <- said$data[grepl(PAGES_OWN, names(said$data), perl = TRUE)]
  if (link$began) return(if (length(own) > 0) message_of("update", object_of(own)))
  # Shiny computes no output that it wasn't told is visible, so what was said before stays
  link$own <- utils::head(c(link$own[setdiff(names(link$own), names(own))], own), OWN_MOST)
  watch(links, link)
  NULL
}

object_of <- function(fields) {
  if (length(fields) == 0) return("{}")
  as.character(jsonlite::toJSON(fields, auto_unbox = TRUE, digits = NA, null = "null"))
}

# @param objects JSON objects, whose fields become one's
message_of <- function(method, objects) {
  fields <- substring(objects, 2, nchar(objects) - 1)
  paste0("{\"method\":\"", method, "\",\"data\":{", paste(fields[nzchar(trimws(fields))], collapse = ","), "}}")
}

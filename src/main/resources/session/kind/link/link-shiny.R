# Inserts a link (link.R) between Shiny and its pages, so that Shiny's handlers get a socket that survives reconnects.
# This needs Shiny's handler manager, which is not exported, so its structure is checked first. With an incompatible
# Shiny, the app runs without a link and logs that once. docs/guide/apps.md lists the tested versions.

MARK <- "?carrel-link=1" # the query string of a link's connection; the gateway uses it too
SCRIPT <- "/carrel-link.js"
SHOWS_PAGES <- "/carrel-mirror" # lets the agent check that view-only access is enforced
NOT_FOUND <- paste0("This app has no page at this address.\n\n",
  "If your link contains the parameter `to`, Carrel has used its value as a path inside the app.\n",
  "To pass `to` to the app instead, add `whole-query: true` to the app's carrel.yaml, or add `&carrel-to=` to the link.\n")
UPLOADS_KEPT <- 256
MOST_ERROR <- 500 # characters of an error's message

# @param directory contains link.js
# @param window    in seconds; see new_links
# @param keep      in bytes; see new_links
hook <- function(directory, window, keep) {
  install <- function(...) tryCatch({
    manager <- manager_of(asNamespace("shiny"))
    if (is.character(manager)) stop(manager)
    put_in_front(manager, read_script(file.path(directory, "link.js")), window, keep)
  }, error = function(e) log_line(paste0("pages of this app cannot reconnect after a lost connection: ",
    conditionMessage(e), " (shiny ", tryCatch(getNamespaceVersion("shiny"), error = function(e) "?"), ")")))
  if (isNamespaceLoaded("shiny")) install() else setHook(packageEvent("shiny", "onLoad"), install)
  invisible()
}

# @return the script's text, and its digest for browser caching
read_script <- function(path) list(
  text = paste(readLines(path, encoding = "UTF-8"), collapse = "\n"),
  digest = unname(tools::md5sum(path))
)

log_line <- function(line) message("carrel link: ", line)

# @return Shiny's handler manager, or a message that says which part is missing
manager_of <- function(shiny) {
  if (!is.function(shiny$httpResponse)) return("shiny has no httpResponse")
  manager <- shiny$handlerManager
  if (!is.environment(manager)) return("shiny has no handlerManager")
  for (name in c("addHandler", "addWSHandler")) {
    if (!is.function(manager[[name]])) return(paste0("shiny's handlerManager has no ", name))
    if (length(formals(manager[[name]])) < 2) return(paste0("shiny's handlerManager$", name, " has unexpected arguments"))
  }
  for (name in c("handlers", "wsHandlers"))
    if (!is.environment(manager[[name]]) || !is.function(manager[[name]]$invoke))
      return(paste0("shiny's handlerManager has no list of ", name))
  manager
}

put_in_front <- function(manager, script, window, keep) {
  links <- new_links(window, keep, serve = manager$wsHandlers$invoke, log = log_line, has_seats = nzchar(Sys.getenv("CARREL_LINK_SEATS")))
  said <- FALSE
  manager$addWSHandler(key = "carrel-link", function(ws) {
    # A socket that serve passes to Shiny reaches this handler again.
    if (inherits(ws, "carrel_link_socket")) return(NULL)
    linked <- identical(ws$request$QUERY_STRING, MARK)
    if (role_of(ws$request) == "view" && !(linked && is_socket(ws))) {
      try(ws$close()) # View-only access cannot be enforced here.
      return(TRUE)
    }
    if (!linked) return(NULL)
    if (!is_socket(ws)) {
      if (!said) log_line("pages cannot reconnect after a lost connection: this httpuv version has an unsupported WebSocket class")
      said <<- TRUE
      return(NULL)
    }
    ws$request$QUERY_STRING <- "" # The app sees the same request as without a link.
    accept(links, ws)
  })
  uploads <- new_uploads()
  manager$addHandler(key = "carrel-link", function(req) {
    if (!is.environment(req) || isTRUE(req$CARREL_LINK)) return(NULL)
    if (!is.character(req$PATH_INFO) || !is.character(req$REQUEST_METHOD)) return(NULL)
    note_download(links, req)
    own <- own_answer(req, script)
    if (is.null(own)) apps_answer(req, manager, uploads, script) else own
  })
}

# Keep the functions that handle a page small. R compiles a function of about fifty calls and names on its second call,
# which adds 50 ms to a start or to a user's first page. Source: R_CheckJIT in R's eval.c.

# @return NULL if the app should handle the request
own_answer <- function(req, script) {
  if (identical(req$PATH_INFO, SHOWS_PAGES)) return(response(204L, "text/plain", ""))
  if (role_of(req) == "view" && !only_looks(req)) return(response(403L, "text/plain", "You have view-only access to this session."))
  if (identical(req$PATH_INFO, SCRIPT) && reads(req))
    response(200L, "text/javascript; charset=UTF-8", script$text, list("Cache-Control" = "private, max-age=86400"))
}

# not exported before shiny 1.6
response <- function(...) asNamespace("shiny")$httpResponse(...)

reads <- function(req) req$REQUEST_METHOD %in% c("GET", "HEAD")

is_download <- function(req) grepl("^/session/[^/]+/download/", req$PATH_INFO)

note_download <- function(links, req) if (is_download(req) && role_of(req) != "view") work_requested(links)

# A download runs the app's code in the owner's Shiny session. Tables fetch their rows with POST.
only_looks <- function(req) {
  if (grepl("/session/[0-9a-f]+/", req$PATH_INFO)) grepl("^/session/[0-9a-f]+/(dataobj|file)/", req$PATH_INFO) else reads(req)
}

# @return NULL if the response needs no change, so that Shiny calls its own handlers
apps_answer <- function(req, manager, uploads, script) {
  path <- req$PATH_INFO
  if (startsWith(path, "/session/"))
    return(if (req$REQUEST_METHOD == "POST") once(uploads, req, function() pass_on(req, manager)))
  if (!reads(req)) return(NULL)
  answer <- pass_on(req, manager)
  if (identical(path, "/favicon.ico")) or_our_icon(answer) else linked(or_not_found(answer, req), script_tag(path, script))
}

# The portal turns the parameter `to` of a link into a path, which surprises apps that use this parameter themselves.
or_not_found <- function(answer, req) {
  if (!is.null(answer) || !isTRUE(grepl("text/html", req$HTTP_ACCEPT, fixed = TRUE))) return(answer)
  response(404L, "text/plain; charset=UTF-8", NOT_FOUND)
}

pass_on <- function(req, manager) {
  req$CARREL_LINK <- TRUE # This makes our handler skip the request.
  manager$handlers$invoke(req)
}

# Shiny gives no reason when an observer's error closes a socket, but the error is still on the call stack.
# @return NULL if the socket is closed for another reason
unhandled_error <- function() {
  calls <- sys.calls()
  for (depth in seq_along(calls)) {
    called <- calls[[depth]][[1]]
    if (is.call(called) && identical(called[[length(called)]], quote(unhandledError))) return(sys.frame(depth)$e)
  }
  NULL
}

# Returns why a page ends, with R's error message if the user may see it. The toolbar recognizes the prefix.
failure <- function(link, error, otherwise) {
  hidden <- isTRUE(getOption("shiny.sanitize.errors")) && !inherits(error, "shiny.custom.error")
  if (!inherits(error, "error") || !link$reads_errors || hidden) return(otherwise)
  words <- iconv(enc2utf8(paste(conditionMessage(error), collapse = " ")), "UTF-8", "UTF-8", sub = "?")
  paste("error:", substr(gsub("[[:cntrl:]]+", " ", words), 1, MOST_ERROR))
}

# An app without an icon uses the portal's icon.
or_our_icon <- function(answer) {
  if (promises::is.promising(answer)) return(promises::then(answer, or_our_icon))
  if (!is.null(answer)) return(answer)
  response(302L, "text/plain", "", list(Location = ".carrel/web/favicon.svg"))
}

# In Debian 12's shiny, sliders request a script that is installed under another name.
with_strftime <- function(page) {
  at <- grepRaw("strftime-[0-9.]+/strftime-min[.]js", page)
  has <- function(name) nzchar(system.file("www/shared/strftime", name, package = "shiny"))
  if (length(at) == 0 || has("strftime-min.js") || !has("strftime.min.js")) return(page)
  page[grepRaw("-min.js", page, offset = at, fixed = TRUE)] <- charToRaw(".")
  page
}

is_socket <- function(ws) {
  is.environment(ws$request) &&
    all(vapply(c("onMessage", "onClose", "send", "close"), function(name) is.function(ws[[name]]), TRUE))
}

# The URL is relative, because the page may be below the app's root and the root's prefix is unknown here.
script_tag <- function(path, script) {
  depth <- lengths(regmatches(path, gregexpr("/", path, fixed = TRUE))) - 1
  paste0("<script src=\"", strrep("../", depth), substring(SCRIPT, 2), "?v=", script$digest, "\"></script>")
}

# Adds our script to the end of the head if the response is a Shiny page.
linked <- function(answer, tag) {
  if (promises::is.promising(answer)) return(promises::then(answer, function(answer) linked(answer, tag)))
  if (!inherits(answer, "httpResponse") || !identical(as.integer(answer$status), 200L)) return(answer)
  if (!isTRUE(grepl("^text/html($|[ ;])", answer$content_type))) return(answer)
  tryCatch(with_script(answer, tag), error = function(e) answer)
}

with_script <- function(answer, tag) {
  content <- answer$content
  page <- if (is.raw(content)) with_tag(content, tag) else text_with_tag(content, tag)
  if (is.null(page)) return(answer)
  answer$content <- page
  answer$headers <- without_measures(answer$headers)
  answer
}

without_measures <- function(headers) headers[!tolower(names(headers)) %in% c("content-length", "etag")]

text_with_tag <- function(text, tag) {
  if (!is.character(text) || length(text) != 1) return(NULL)
  page <- with_tag(charToRaw(enc2utf8(text)), tag)
  if (is.null(page)) return(NULL)
  page <- rawToChar(page)
  Encoding(page) <- "UTF-8"
  page
}

# @return NULL if this is not a Shiny page, or if it already has the script
with_tag <- function(page, tag) {
  at <- grepRaw("</head>", page, ignore.case = TRUE)
  if (length(at) == 0 || !lacks_script(page)) return(NULL)
  c(with_strftime(page[seq_len(at - 1)]), charToRaw(tag), page[at:length(page)])
}

lacks_script <- function(page) {
  has <- function(words) length(grepRaw(words, page, fixed = TRUE)) > 0
  (has("shiny.js") || has("shiny.min.js")) && !has("carrel-link.js")
}

# The page repeats an upload with the same ID if the response was lost, so a complete upload must be processed only
# once. httpuv discards interrupted uploads.
new_uploads <- function() {
  uploads <- new.env(parent = emptyenv())
  uploads$done <- list() # responses by path and ID, oldest first
  uploads
}

once <- function(uploads, req, rest) {
  id <- req$HTTP_CARREL_UPLOAD
  if (!is.character(id) || !grepl("^[0-9a-f]{32}$", id)) return(NULL)
  what <- paste(req$PATH_INFO, id)
  if (!is.null(uploads$done[[what]])) return(uploads$done[[what]])
  answer <- rest()
  if (inherits(answer, "httpResponse") && identical(as.integer(answer$status), 200L)) {
    uploads$done[[what]] <- answer
    uploads$done <- utils::tail(uploads$done, UPLOADS_KEPT)
  }
  answer
}

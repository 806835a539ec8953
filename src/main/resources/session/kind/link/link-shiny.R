# Puts a link (link.R) between Shiny and its pages: in front of Shiny's own handlers, which then get a socket that
# outlives its connections. They are reached through Shiny's handler manager, which it doesn't export: so everything
# used is looked at first, and an app on a Shiny of another shape works as it always did and says so once.
# Known to work: see the table of versions in docs/guide/apps.md.

MARK <- "?carrel-link=1" # the query of a page's dial; the gateway knows it too
SCRIPT <- "/carrel-link.js"
SHOWS_PAGES <- "/carrel-mirror" # asked by the agent: viewers are held to looking here
NOT_FOUND <- paste0("This app has no page at this address.\n\n",
  "If your link contains the parameter `to`, Carrel has used its value as a path inside the app.\n",
  "To pass `to` to the app instead, add `whole-query: true` to the app's carrel.yaml, or add `&carrel-to=` to the link.\n")
UPLOADS_KEPT <- 256
MOST_ERROR <- 500 # characters of an error's message

# @param directory holds link.js
# @param window    seconds, @param keep bytes: see new_links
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

# @return its text, and its digest as what browsers may keep it by
read_script <- function(path) list(
  text = paste(readLines(path, encoding = "UTF-8"), collapse = "\n"),
  digest = unname(tools::md5sum(path))
)

log_line <- function(line) message("carrel link: ", line)

# @return shiny's handler manager, or a text that says what is missing of it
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
    # what serve hands on comes by here again
    if (inherits(ws, "carrel_link_socket")) return(NULL)
    linked <- identical(ws$request$QUERY_STRING, MARK)
    if (role_of(ws$request) == "view" && !(linked && is_socket(ws))) {
      try(ws$close()) # nothing here would hold them to looking
      return(TRUE)
    }
    if (!linked) return(NULL)
    if (!is_socket(ws)) {
      if (!said) log_line("pages cannot reconnect after a lost connection: this httpuv version has an unsupported WebSocket class")
      said <<- TRUE
      return(NULL)
    }
    ws$request$QUERY_STRING <- "" # the app sees what it always saw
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

# What a page passes through is in small functions. R compiles one of about fifty calls and names when it is called for
# the second time, which takes 50 ms of a start or of a user's first page. Source: R_CheckJIT in R's eval.c.

# @return NULL where the app is to answer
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

# @return NULL where nothing is added to it: then Shiny asks its own handlers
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
  req$CARREL_LINK <- TRUE # so that our handler lets it pass
  manager$handlers$invoke(req)
}

# Shiny tells a socket no reason when an observer's error closes it; but the call that has the error is under way then.
# @return NULL when it is closed for another reason
unhandled_error <- function() {
  calls <- sys.calls()
  for (depth in seq_along(calls)) {
    called <- calls[[depth]][[1]]
    if (is.call(called) && identical(called[[length(called)]], quote(unhandledError))) return(sys.frame(depth)$e)
  }
  NULL
}

# Why a page ends, in R's own words where its reader may have them. The bar knows them by their beginning.
failure <- function(link, error, otherwise) {
  hidden <- isTRUE(getOption("shiny.sanitize.errors")) && !inherits(error, "shiny.custom.error")
  if (!inherits(error, "error") || !link$reads_errors || hidden) return(otherwise)
  words <- iconv(enc2utf8(paste(conditionMessage(error), collapse = " ")), "UTF-8", "UTF-8", sub = "?")
  paste("error:", substr(gsub("[[:cntrl:]]+", " ", words), 1, MOST_ERROR))
}

# An app without an icon of its own has the portal's.
or_our_icon <- function(answer) {
  if (promises::is.promising(answer)) return(promises::then(answer, or_our_icon))
  if (!is.null(answer)) return(answer)
  response(302L, "text/plain", "", list(Location = ".carrel/web/favicon.svg"))
}

# The sliders of Debian 12's shiny ask for a script that it has under another name.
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

# A page may lie deeper than the app's root, and the root below a prefix that isn't known here: so it is relative.
script_tag <- function(path, script) {
  depth <- lengths(regmatches(path, gregexpr("/", path, fixed = TRUE))) - 1
  paste0("<script src=\"", strrep("../", depth), substring(SCRIPT, 2), "?v=", script$digest, "\"></script>")
}

# The answer, with our script at the end of its head when it is a page of Shiny's.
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

# @return NULL when it is no page of Shiny's, or has the script
with_tag <- function(page, tag) {
  at <- grepRaw("</head>", page, ignore.case = TRUE)
  if (length(at) == 0 || !lacks_script(page)) return(NULL)
  c(with_strftime(page[seq_len(at - 1)]), charToRaw(tag), page[at:length(page)])
}

lacks_script <- function(page) {
  has <- function(words) length(grepRaw(words, page, fixed = TRUE)) > 0
  (has("shiny.js") || has("shiny.min.js")) && !has("carrel-link.js")
}

# An upload whose answer was lost is sent again by the page, with the same id: what arrived whole is not taken twice.
# One that was cut on its way never gets here, httpuv drops it.
new_uploads <- function() {
  uploads <- new.env(parent = emptyenv())
  uploads$done <- list() # answers by path and id, oldest first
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

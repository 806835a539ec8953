# The R end of a link, which is a Shiny page's WebSocket that survives reconnects. Both ends number their messages and
# keep the unacknowledged ones. After a reconnect, each end reports its position and the other resends the rest.
# docs/adr/0010-shiny-pages-reconnect.md describes the protocol. This file is independent of Shiny (see link-shiny.R),
# does not use R's random numbers, and validates all input.

VERSION <- "1"
ACK_MESSAGES <- 32 # Acknowledge after this many messages,
ACK_BYTES <- 256 * 1024 # or this many bytes, or at the page's next ping.
HELLO_SECONDS <- 10 # A connection that has sent nothing by then is closed.
MOST_HEAD <- 18 # bytes of a letter, a number and a space
MOST_CONTROL <- 160 # bytes of a control frame
MOST_LINKS <- 1000 # concurrent links in one R process
OVERHEAD <- 256 # bytes of overhead for each buffered message
FLIGHT <- 8 # A connected page may leave this multiple of the buffer size unacknowledged.

# @param window the seconds within which a page may reconnect
# @param keep   the buffer size for each page, in bytes
# @param serve  passes a socket to Shiny
# @param log    logs one line
# @param has_seats whether several users share this R process
new_links <- function(window, keep, serve, log, has_seats = FALSE) {
  links <- new.env(parent = emptyenv())
  links$open <- new.env(parent = emptyenv())
  links$window <- window
  links$keep <- keep
  links$serve <- serve
  links$log <- log
  links$refusals <- 0
  links$has_seats <- has_seats
  links$busy <- FALSE # see link-busy.R
  links$requested <- 0
  links
}

# Accepts a WebSocket that uses this protocol. Its hello message assigns it to a link.
accept <- function(links, ws) {
  at <- new.env(parent = emptyenv())
  at$ws <- ws
  at$link <- NULL
  at$over <- FALSE
  ws$onMessage(function(binary, message) heard(links, at, binary, message))
  ws$onClose(function() lost(links, at))
  # Shiny mistakes the seconds until the next timer for milliseconds and wakes too often, so cancel unused timers.
  at$cancel_timer <- later::later(function() refuse(links, at, "timed out waiting for the handshake"), HELLO_SECONDS)
  TRUE
}

heard <- function(links, at, binary, message) {
  if (at$over) return(invisible())
  bytes <- if (is.character(message)) charToRaw(message) else message
  letter <- if (length(bytes) > 0) as.integer(bytes[1]) else 0L
  if (letter == 0x6d && !is.null(at$link)) return(heard_message(links, at, binary, bytes)) # m
  text <- control_text(bytes)
  if (is.null(text)) return(refuse(links, at, "invalid frame"))
  if (letter == 0x68 && is.null(at$link)) return(hello(links, at, strsplit(text, " ", fixed = TRUE)[[1]])) # h
  if (is.null(at$link)) return(refuse(links, at, "the first frame must be a handshake"))
  number <- count_of(substring(text, 2))
  switch(substr(text, 1, 1),
    a = acknowledged(links, at, number),
    p = if (acknowledged(links, at, number)) {
      at$link$unsaid <- at$link$unsaid_bytes <- 0
      tell(at, "p", at$link$received)
    },
    b = end(links, at$link, "the page was left", quiet = TRUE),
    refuse(links, at, "invalid frame")
  )
  invisible()
}

# @return NULL if the frame is too long or not plain ASCII
control_text <- function(bytes) {
  if (length(bytes) == 0 || length(bytes) > MOST_CONTROL || any(bytes < 0x20 | bytes > 0x7e)) return(NULL)
  rawToChar(bytes)
}

# @return NA if the text is not a count; a double represents 15 digits exactly
count_of <- function(text) if (grepl("^[0-9]{1,15}$", text)) as.numeric(text) else NA_real_

digits <- function(count) sprintf("%.0f", count)

tell <- function(at, letter, count) at$ws$send(paste0(letter, digits(count)))

hello <- function(links, at, words) {
  at$cancel_timer()
  if (length(words) < 3 || words[1] != "h" || words[2] != VERSION)
    return(refuse(links, at, paste("expected protocol version", VERSION)))
  if (words[3] == "new" && length(words) == 3) return(begin(links, at))
  if (words[3] == "resume" && length(words) == 6)
    return(resume(links, at, words[4], words[5], count_of(words[6])))
  refuse(links, at, "invalid handshake")
}

# Closes the connection and its link with a reason. A link that the connection only tried to resume is unaffected.
refuse <- function(links, at, why, word = "refused") {
  if (at$over) return(invisible())
  at$over <- TRUE
  if (word == "refused" && (links$refusals <- links$refusals + 1) <= 10)
    links$log(paste("a connection was refused:", why))
  try(at$ws$send(paste("h", VERSION, word, why)), silent = TRUE)
  try(at$ws$close(), silent = TRUE)
  if (!is.null(at$link) && identical(at$link$at, at)) {
    at$link$at <- NULL
    end(links, at$link, why)
  }
  invisible()
}

begin <- function(links, at) {
  if (length(ls(links$open)) >= MOST_LINKS) return(refuse(links, at, "too many pages are open"))
  link <- new.env(parent = emptyenv())
  link$id <- random_hex(8)
  link$key <- random_hex(16)
  link$at <- at
  link$sent <- link$acked <- 0 # the last number sent, and the last one acknowledged
  link$kept <- new.env(parent = emptyenv()) # frames by number
  link$sizes <- new.env(parent = emptyenv()) # of all unacknowledged messages
  link$kept_bytes <- link$flight <- 0
  link$dropped <- 0 # the highest number that was sent and not kept
  link$received <- 0 # the last number from the page
  link$unsaid <- link$unsaid_bytes <- 0 # received since the last acknowledgement
  link$over <- FALSE
  link$cancel_window <- function() NULL # the time within which a disconnected page may reconnect
  link$request <- at$ws$request
  link$role <- role_of(at$ws$request)
  link$reads_errors <- link$role == "owner" && !is.null(at$ws$request$HTTP_X_CARREL_USER) # visitors have no name
  at$link <- link
  assign(link$id, link, links$open)
  at$ws$send(paste("h", VERSION, "new", link$id, link$key, digits(links$window)))
  page_opened(links, link)
  invisible()
}

# Sends a message to the page. If the buffer overflows while the page is disconnected, the link ends. If the page is
# connected, the message is sent unbuffered and is lost only in a disconnect, as it would be without a link.
give <- function(links, link, message) {
  if (link$over) return(invisible())
  link$sent <- link$sent + 1
  number <- digits(link$sent)
  if (is.raw(message)) {
    frame <- c(charToRaw(paste0("m", number, " ")), message)
    size <- length(frame) + OVERHEAD
  } else {
    frame <- paste0("m", number, " ", as.character(message))
    size <- nchar(frame, "bytes") + OVERHEAD
  }
  away <- is.null(link$at)
  alone <- link$flight == 0
  link$flight <- link$flight + size
  fits <- link$kept_bytes + size <= links$keep
  if (away && !fits)
    return(end(links, link, paste("more than", digits(links$keep), "bytes were queued while the page was disconnected")))
  if (!away && !alone && link$flight > FLIGHT * links$keep)
    return(end(links, link, paste(digits(link$flight), "bytes were sent, but the page did not acknowledge them")))
  assign(number, size, link$sizes)
  if (fits) {
    assign(number, frame, link$kept)
    link$kept_bytes <- link$kept_bytes + size
  } else {
    rm(list = ls(link$kept), envir = link$kept)
    link$kept_bytes <- 0
    link$dropped <- link$sent
  }
  if (!away) link$at$ws$send(frame)
  invisible()
}

# Records that the page has received all messages up to `number`.
# @return whether the number is valid
acknowledged <- function(links, at, number) {
  link <- at$link
  if (is.na(number) || number > link$sent) {
    refuse(links, at, "the page acknowledged a message that was never sent")
    return(FALSE)
  }
  if (number <= link$acked) return(TRUE)
  numbers <- digits(seq(link$acked + 1, number))
  link$acked <- number
  link$flight <- link$flight - sum(unlist(mget(numbers, link$sizes)))
  kept <- numbers[vapply(numbers, exists, TRUE, envir = link$kept, inherits = FALSE)]
  link$kept_bytes <- link$kept_bytes - sum(unlist(mget(kept, link$sizes)))
  rm(list = numbers, envir = link$sizes)
  rm(list = kept, envir = link$kept)
  TRUE
}

heard_message <- function(links, at, binary, bytes) {
  link <- at$link
  head <- bytes[seq_len(min(length(bytes), MOST_HEAD))]
  space <- match(as.raw(0x20), head)
  number <- if (is.na(space) || space < 3 || any(head[seq_len(space)] > 0x7e | head[seq_len(space)] == 0)) NA_real_
    else count_of(rawToChar(head[2:(space - 1)]))
  if (is.na(number)) return(refuse(links, at, "invalid frame"))
  if (number <= link$received) return(invisible()) # Ignore a duplicate.
  if (number > link$received + 1) return(refuse(links, at, "a message is missing"))
  link$received <- number
  link$unsaid <- link$unsaid + 1
  link$unsaid_bytes <- link$unsaid_bytes + length(bytes)
  if (link$unsaid >= ACK_MESSAGES || link$unsaid_bytes >= ACK_BYTES) {
    link$unsaid <- link$unsaid_bytes <- 0
    tell(at, "a", number)
  }
  payload <- if (space < length(bytes)) bytes[(space + 1):length(bytes)] else raw(0)
  if (!binary) payload <- tryCatch(rawToChar(payload), error = function(e) payload) # Shiny rejects a zero byte.
  from_page(links, link, binary, payload)
  invisible()
}

# The connection has closed, but the page may reconnect.
lost <- function(links, at) {
  if (at$over) return(invisible())
  at$over <- TRUE
  at$cancel_timer()
  link <- at$link
  if (is.null(link) || link$over) return(invisible())
  link$at <- NULL
  # The page never confirmed its key, so it cannot reconnect.
  if (link$received == 0) return(end(links, link, "the page disconnected before it sent its first message"))
  link$cut_since <- Sys.time()
  link$cancel_window <- later::later(function() {
    if (is.null(link$at))
      end(links, link, paste("the page did not reconnect within", digits(links$window), "s"))
  }, links$window)
  connection_changed(links, link)
  invisible()
}

resume <- function(links, at, id, key, received) {
  link <- if (grepl("^[0-9a-f]{16}$", id)) links$open[[id]]
  if (is.null(link)) return(refuse(links, at, "the page has expired", "gone"))
  if (!same(key, link$key)) return(refuse(links, at, paste("wrong key for the page", id)))
  if (role_of(at$ws$request) != link$role)
    return(refuse(links, at, "your access to this session has changed; reload the page", "gone"))
  if (is.na(received) || received > link$sent || received < link$acked)
    return(refuse(links, at, "the page asked to resume at an invalid message number"))
  if (received < link$dropped) {
    end(links, link, paste("more than", digits(links$keep), "bytes were in transit when the connection was lost"))
    return(refuse(links, at, "too much data was in transit when the connection was lost", "gone"))
  }
  old <- link$at
  link$at <- at
  at$link <- link
  if (!is.null(old)) { # The old connection is half-open.
    old$over <- TRUE
    try(old$ws$close(), silent = TRUE)
  }
  link$cancel_window()
  acknowledged(links, at, received)
  link$unsaid <- link$unsaid_bytes <- 0
  at$ws$send(paste("h", VERSION, "resumed", digits(link$received)))
  again <- if (link$sent > received) digits(seq(received + 1, link$sent)) else character()
  for (number in again) at$ws$send(get(number, link$kept, inherits = FALSE))
  connection_changed(links, link)
  links$log(sprintf("page %s reconnected%s, %d messages sent again", id,
    if (is.null(old)) sprintf(" after %.1f s", as.numeric(Sys.time() - link$cut_since, units = "secs")) else "",
    length(again)))
  invisible()
}

# The page cannot reconnect after this.
end <- function(links, link, why, quiet = FALSE) {
  if (link$over) return(invisible())
  link$over <- TRUE
  link$cancel_window()
  rm(list = link$id, envir = links$open)
  at <- link$at
  link$at <- NULL
  if (!is.null(at) && !at$over) {
    at$over <- TRUE
    try(at$ws$send(paste0("b", why)), silent = TRUE)
    try(at$ws$close(), silent = TRUE)
  }
  link$kept <- link$sizes <- NULL
  if (!quiet) links$log(paste0("page ", link$id, " ended: ", why))
  page_ended(links, link)
  invisible()
}

# Uses the system's random source, because using R's would change the app's random numbers.
random_hex <- function(bytes) {
  source <- file("/dev/urandom", "rb", raw = TRUE)
  on.exit(close(source))
  got <- readBin(source, "raw", bytes)
  if (length(got) != bytes) stop("could not read enough bytes from /dev/urandom")
  paste(as.character(got), collapse = "")
}

# Compares in constant time.
same <- function(one, other) {
  one <- charToRaw(one)
  other <- charToRaw(other)
  length(one) == length(other) && sum(as.integer(xor(one, other))) == 0
}

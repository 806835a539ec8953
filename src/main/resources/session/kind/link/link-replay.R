# Remembers what a Shiny session shows, so that a page can join it without any computation: the last value of each input
# and output, and the messages that have changed the page in other ways. Most sessions are never shared, so messages are
# only collected at first, and are compacted in batches.

FLUSH <- c('{"errors":', '{"values":')
# Other custom messages are not replayed, because they may contain a login cookie, run a script or press a button.
DISPLAY_MESSAGES <- c("leaflet-calls", "datatable-calls", "plotly-calls", "waiter-show", "waiter-update", "waiter-hide",
  paste0("shinyjs-", c("show", "hide", "toggle", "addClass", "removeClass", "toggleClass", "enable", "disable", "toggleState", "html")))
REPLAYED <- c(FLUSH, sprintf('{"custom":{"%s":', DISPLAY_MESSAGES), '{"config":', '{"modal":', '{"shiny-')
BATCH_BYTES <- 512 * 1024
MAX_REPLAYED <- 2000 # messages
MAX_INPUTS <- 10000
MAX_INPUT_BYTES <- 256 * 1024 # of one value

new_replay <- function(max_bytes) list2env(parent = emptyenv(),
  list(max_bytes = max_bytes, batch = list(), batch_bytes = 0, messages = character(), inputs = character()))

record <- function(replay, message) {
  replay$batch <- c(replay$batch, as.character(message))
  replay$batch_bytes <- replay$batch_bytes + nchar(message, "bytes") + OVERHEAD
  if (replay$batch_bytes > BATCH_BYTES) compact(replay)
}

replay_messages <- function(replay) compact(replay)$messages

current_inputs <- function(replay) compact(replay)$inputs

compact <- function(replay) {
  is_input <- vapply(replay$batch, starts_with, TRUE, c(INIT, UPDATE))
  inputs <- latest(c(replay$inputs, unlist(lapply(replay$batch[is_input], inputs_of))))
  replay$inputs <- inputs[fitting(inputs, rev(seq_along(inputs)), MAX_INPUTS, replay$max_bytes)]
  messages <- latest(c(replay$messages, unlist(lapply(replay$batch[!is_input], by_subject))))
  # Custom messages are dropped first, then other changes, and outputs last.
  priority <- order(!startsWith(messages, '{"config":'), !nzchar(as.character(names(messages))),
    startsWith(messages, '{"custom":'), -seq_along(messages))
  replay$messages <- messages[fitting(messages, priority, MAX_REPLAYED, replay$max_bytes)]
  replay$batch <- list()
  replay$batch_bytes <- 0
  replay
}

# Keeps the last element of each name, and all elements whose name is empty.
latest <- function(texts) texts[!nzchar(names(texts)) | !duplicated(names(texts), fromLast = TRUE)]

# @param priority the indexes of the texts, the most important one first
fitting <- function(texts, priority, max_count, max_bytes) {
  bytes <- as.numeric(nchar(texts, "bytes") + nchar(names(texts), "bytes"))
  priority <- priority[bytes[priority] <= max_bytes]
  sort(utils::head(priority[cumsum(bytes[priority]) <= max_bytes], max_count))
}

# @return messages with the same effect. A message replaces any earlier one with the same name.
by_subject <- function(message) {
  if (!starts_with(message, FLUSH)) return(stats::setNames(message, if (startsWith(message, '{"modal":')) "modal" else ""))
  parts <- json_members(message)
  updates <- setdiff(parts['"inputMessages"'], c(NA, "[]"))
  c(
    each_output('{"errors":{},"values":{%s:%s},"inputMessages":[]}', json_members(parts['"values"'])),
    each_output('{"errors":{%s:%s},"values":{},"inputMessages":[]}', json_members(parts['"errors"'])),
    stats::setNames(sprintf('{"inputMessages":%s}', updates), rep("", length(updates)))
  )
}

each_output <- function(format, outputs) stats::setNames(sprintf(format, names(outputs), outputs), names(outputs))

inputs_of <- function(message) {
  inputs <- json_members(json_members(message)['"data"'])
  inputs[nchar(inputs, "bytes") <= MAX_INPUT_BYTES]
}

# Splits a JSON object that has no white space around its members. A round trip through jsonlite would round numbers,
# and is slow for large widgets.
# @return the JSON text of each value, named by the JSON text of its key
json_members <- function(json) {
  none <- stats::setNames(character(), character())
  if (is.na(json) || !validUTF8(json) || !startsWith(json, '{"')) return(none)
  bytes <- charToRaw(json)
  starts <- gregexpr('"(?:[^"\\\\]++|\\\\.)*+"|[][{}]', json, perl = TRUE, useBytes = TRUE)[[1]]
  after <- starts + attr(starts, "match.length")
  first <- as.integer(bytes[starts])
  depth <- cumsum((first %in% utf8ToInt("[{")) - (first %in% utf8ToInt("]}")))
  keys <- which(depth == 1 & bytes[after] == charToRaw(":"))
  if (length(keys) == 0) return(none)
  Encoding(json) <- "bytes"
  slice <- function(from, to) `Encoding<-`(substring(json, from, to), "UTF-8")
  stats::setNames(slice(after[keys] + 1, c(starts[keys[-1]] - 2, length(bytes) - 1)), slice(starts[keys], after[keys] - 1))
}

json_object <- function(members) paste0("{", paste0(names(members), ":", members, collapse = ","), "}")

# Repeatedly asks Rserve at carrel:6311 which node it runs on, using a new connection each time, and counts the responses.
#   docker run --rm --network carrel -v "$PWD/examples/docker:/here:ro" --entrypoint Rscript carrel /here/ask.R [SECONDS]
# This script implements the QAP protocol from Rserve's developer documentation, so it needs no R package.
# In your own programs, use a client such as RSclient.
seconds <- as.numeric(c(commandArgs(TRUE), 10)[1])
ask <- function(expression) {
  rserve <- socketConnection("carrel", 6311, blocking = TRUE, open = "r+b", timeout = 30)
  on.exit(close(rserve))
  stopifnot(length(readBin(rserve, "raw", 32)) == 32)                     # the server's greeting
  text <- c(charToRaw(expression), raw(4 - nchar(expression) %% 4))
  writeBin(c(3L, length(text) + 4L, 0L, 0L, 4L + 256L * length(text)), rserve, endian = "little") # evaluate this string
  writeBin(text, rserve)
  head <- readBin(rserve, "integer", 4, endian = "little")
  if (head[1] != 0x10001) stop("Rserve refused the request: ", head[1])
  answer <- readBin(rserve, "raw", head[2])[-(1:8)]
  rawToChar(answer[seq_len(match(as.raw(0), answer) - 1)])
}
answers <- character()
end <- Sys.time() + seconds
while (Sys.time() < end) {
  answer <- tryCatch(suppressWarnings(ask("Sys.info()[['nodename']]")), error = function(e) paste("FAILED:", conditionMessage(e)))
  answers <- c(answers, answer)
}
print(sort(table(answers), decreasing = TRUE))

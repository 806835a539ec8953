# Answers what a test says over the wire of a link.
library(shiny)
set.seed(1) # whoever draws from R's random numbers shows in what a page is told of them

if (nzchar(Sys.getenv("TEST_FILTER")))
  options(shiny.http.response.filter = function(req, response) {
    response$content <- sub("</body>", "<i>filtered</i></body>", response$content, fixed = TRUE)
    response
  })

if (nzchar(Sys.getenv("TEST_COMPILER")))
  trace("cmpfun", where = asNamespace("compiler"), print = FALSE, quote(
    if (exists("put_in_front", environment(f))) message("OURS COMPILED ", deparse(f)[1])
  ))

pages <- 0
pending <- NULL # what one page asked for, done when another says "now"

ui <- fluidPage(textOutput("uploads"), downloadLink("report", "Report"), sliderInput("n", "N", 1, 9, 5))

server <- function(input, output, session) {
  pages <<- pages + 1
  number <- pages
  tell <- function(what, ...) session$sendCustomMessage(what, paste(...))
  session$onSessionEnded(function() message("SESSION ENDED ", number))
  tell("page", number)
  observeEvent(input$say, tell("said", input$say))
  observeEvent(input$hide, tell("shinyjs-hide", input$hide, number))
  output$shown <- renderText(input$show)
  outputOptions(output, "shown", suspendWhenHidden = FALSE)
  observeEvent(input$promise, promises::promise(function(resolve, reject) {
    pending <<- function() resolve(NULL)
    tell("promised")
  }))
  observeEvent(input$await, {
    tell("waiting")
    while (!file.exists(input$await)) Sys.sleep(0.05)
  })
  observeEvent(input$burst, for (i in seq_len(input$burst)) tell("tick", i))
  observeEvent(input$fat, for (i in seq_len(input$fat)) tell("fat", strrep("x", 1024)))
  observeEvent(input$later, {
    tell("soon")
    pending <<- function() for (i in seq_len(isolate(input$later))) tell("fat", strrep("x", 1024))
  })
  observeEvent(input$now, pending())
  observeEvent(input$blob, session$sendBinaryMessage("blob", as.raw(255:0)))
  observeEvent(input$random, tell("random", runif(1)))
  observeEvent(input$memory, tell("memory", round(sum(gc()[, 2]))))
  observeEvent(input$timer, tell("timer", any(vapply(later:::list_queue(), function(one) one$when > 0, TRUE))))
  observeEvent(input$close, session$close())
  observeEvent(input$fail, stop("as the test wished"))
  observeEvent(input$sanitized, {
    options(shiny.sanitize.errors = TRUE)
    stop("a secret")
  })
  observeEvent(input$file, tell("file", input$file$size))
  output$report <- downloadHandler("report.html", function(file)
    writeLines("<html><head></head><body>shiny.min.js</body></html>", file))
  outputOptions(output, "report", suspendWhenHidden = FALSE)
}

shinyApp(ui, server)

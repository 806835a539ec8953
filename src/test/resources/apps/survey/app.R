# Writes to its own directory, and stores bookmarks on the server.
library(shiny)
ui <- function(request) fluidPage(textInput("word", "Word", "start"), textOutput("echo"), bookmarkButton(icon = NULL))
shinyApp(ui, enableBookmarking = "server", function(input, output, session) {
  output$echo <- renderText({
    cat(input$word, "\n", file = "answers.csv", append = TRUE, sep = "")
    paste(c(unique(readLines("answers.csv")), getQueryString()$to), collapse = " ")
  })
})

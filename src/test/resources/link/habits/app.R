library(shiny)
server <- function(input, output, session) {
  session$sendCustomMessage("page", getOption("greeting"))
  observeEvent(input$quit, stopApp())
  session$onSessionEnded(function() {
    stopApp()
    q("no")
  })
}
shiny::runApp(list(ui = fluidPage(), server = server), port = 3838, launch.browser = TRUE)

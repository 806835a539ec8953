# Two counters that show whether state was lost. The first is stored in the R process and resets when the process
# restarts. The second is stored in the page's Shiny session and resets when the page gets a new Shiny session.
library(shiny)

total <- 0 # stored in the process, so it survives a page reload
pages <- 0 # new Shiny sessions; a page that reconnects after an interruption is not counted again

ui <- fluidPage(
  title = "Counter", lang = "en", role = "main",
  tags$head(tags$style(HTML("
    body { max-width: 40rem; margin: 2rem auto; }
    dt { margin-top: .8rem; } dd { font-size: 1.6rem; font-variant-numeric: tabular-nums; }
  "))),
  tags$h1("Counter"),
  actionButton("count", "Count", class = "btn-primary"),
  tags$dl(
    tags$dt("Clicks in this R process"), tags$dd(textOutput("total", inline = TRUE)),
    tags$dt("Clicks on this page"), tags$dd(textOutput("page", inline = TRUE)),
    tags$dt("Page loads"), tags$dd(textOutput("pages", inline = TRUE)),
    tags$dt("Process ID"), tags$dd(textOutput("pid", inline = TRUE)),
    tags$dt("Signed in as"), tags$dd(textOutput("user", inline = TRUE))
  )
)

server <- function(input, output, session) {
  page <- reactiveVal(0)
  shown <- reactiveVal(total)
  pages <<- pages + 1
  number <- pages

  observeEvent(input$count, {
    total <<- total + 1
    shown(total)
    page(page() + 1)
  })

  output$total <- renderText(shown())
  output$page <- renderText(page())
  output$pages <- renderText(number)
  output$pid <- renderText(Sys.getpid())
  output$user <- renderText({
    user <- session$request$HTTP_X_CARREL_USER # set by the gateway, never by the browser
    if (is.null(user)) "nobody" else user
  })
}

shinyApp(ui, server)

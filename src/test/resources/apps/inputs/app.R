# Inputs that are hard to restore, and a button whose effect outlives the page.
library(shiny)
rows <- reactiveVal(0)
pages <- 0

# The binding accepts another format than it returns.
script <- "
Shiny.inputBindings.register(Object.assign(new Shiny.InputBinding(), {
  find: (scope) => $(scope).find('#lopsided'),
  getValue: (element) => Number(element.textContent),
  setValue: (element, value) => (element.textContent = value * 100),
  subscribe: (element, changed) => $(element).on('click', () => element.textContent++).on('click change', () => changed()),
}));
Shiny.addCustomMessageHandler('press', (id) => document.getElementById(id).click());
"

ui <- fluidPage(
  sliderInput("day", "Day", as.Date("2020-01-01"), as.Date("2020-12-31"), as.Date("2020-03-01")),
  selectInput("country", "Country", c("fr", "de"), selectize = FALSE),
  selectInput("city", "City", NULL, selectize = FALSE),
  selectizeInput("gene", "Gene", NULL, options = list(maxOptions = 5)),
  uiOutput("dynamic"),
  div(id = "lopsided", "1"),
  actionButton("add", "Add a row"),
  actionButton("indirect", "Press it for me"),
  textOutput("values"),
  tabsetPanel(tabPanel("Empty"), tabPanel("Upload", fileInput("file", "File"), textOutput("uploaded"))),
  tags$script(HTML(script))
)

shinyApp(ui, function(input, output, session) {
  pages <<- pages + 1
  cities <- list(fr = c("Paris", "Lyon"), de = c("Berlin", "Bonn"))
  observe(updateSelectInput(session, "city", choices = cities[[input$country]]))
  updateSelectizeInput(session, "gene", choices = paste0("g", 1:2000), selected = "g1", server = TRUE)
  output$dynamic <- renderUI(selectInput("fleeting", "Fleeting", c("stay", paste0("page", pages)), selectize = FALSE))
  observeEvent(input$add, rows(rows() + 1))
  observeEvent(input$indirect, session$sendCustomMessage("press", "add"))
  observe(if (input$lopsided > 2 || input$day < as.Date("2020-03-01")) rows(-100)) # nobody chooses these values
  output$values <- renderText(paste(input$day, input$country, input$city, input$gene, input$fleeting, input$lopsided, "rows:", rows()))
  output$uploaded <- renderText(input$file$name)
})

title: Hello
description: A first Shiny app.
memory-limit: 400M

title: Old Faithful
description: An interactive histogram of geyser eruptions, computed in R.
category: Shiny apps
memory-limit: 400M
# Managers can see who uses this app and schedule courses with it.
managers: [ben]
# Keep one warm session ready, so that the app opens immediately.
warm: {min-free: 1}

title: Counter
description: Keeps one counter in the R process and one in the page, so you can see whether either was restarted.
memory-limit: 400M
managers: [ben]
choices:
  size:
    options:
      small: {title: Small}
      large: {title: Large, memory: 800M}

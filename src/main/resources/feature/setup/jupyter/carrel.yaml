kind: jupyter
title: Jupyter

"""One module per benchmark of run-scenario. Its docstring is the help text; it defines add_arguments and run."""

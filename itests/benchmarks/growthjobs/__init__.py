"""The fixtures and the rows of "./carousel bench growth"."""

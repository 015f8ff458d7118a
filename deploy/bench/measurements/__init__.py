"""The commands of deploy/bench/compare. Each module has add_options() and measure(), and its description is the command's help."""

"""The sections of deploy/bench/compare, with their clusters and load generators."""

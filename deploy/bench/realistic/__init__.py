"""The sections of deploy/bench/compare with nested items, MongoDB, cold data and restarts."""

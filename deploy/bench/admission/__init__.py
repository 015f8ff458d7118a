"""The parts of deploy/bench/overload."""

"""The parts of the beyond-memory benchmark."""

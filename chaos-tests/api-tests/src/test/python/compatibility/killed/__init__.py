"""Fixtures of a release that was killed during an operation."""

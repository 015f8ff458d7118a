"""The parts that all measurements share: builds, servers, clients, the method and the results."""

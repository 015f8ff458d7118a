"""The other databases that Stator is compared with."""

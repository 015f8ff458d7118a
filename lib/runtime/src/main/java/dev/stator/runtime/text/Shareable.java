package dev.stator.runtime.text;

/**
 * A log argument that support bundles show in full. Its text must never come from an item, a
 * request, a secret or the failure of a replica.
 */
public record Shareable(Object value) {
  @Override
  public String toString() {
    return value.toString();
  }
}

package dev.stator.chaos.fuzz.cost;

/**
 * A response of any port, with the equivalent HTTP status.
 *
 * @param status 0 if the connection was closed, and -1 if no response came in time
 */
record Response(int status, String text) {
  static final Response CLOSED = new Response(0, "");
  static final Response TIMEOUT = new Response(-1, "");

  private static final int SHOWN_CHARS_MAX = 200;

  boolean isOk() {
    return status == 200;
  }

  @Override
  public String toString() {
    var start = text.substring(0, Math.min(text.length(), SHOWN_CHARS_MAX));
    return status + " " + start.replaceAll("[^ -~]", "?");
  }
}

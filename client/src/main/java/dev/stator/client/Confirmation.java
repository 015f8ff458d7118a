package dev.stator.client;

/** Asks the user to confirm a risky change by typing a phrase. */
public final class Confirmation {
  private Confirmation() {}

  /**
   * Returns only if the user types {@code phrase} in a terminal.
   *
   * @param change starts a sentence, such as "The recovery"
   * @param option the option that confirms the change without a terminal
   * @param warning a sentence that precedes the question, or empty
   */
  public static void require(String change, String option, String warning, String phrase) {
    if (!Terminals.isInteractive()) {
      throw new CommandFailure(
          change + " needs confirmation, and nothing was changed.",
          "Run the command in a terminal, or pass " + option + ".");
    }
    if (!warning.isEmpty()) {
      IO.println(warning);
    }
    String answer = IO.readln("Type '" + phrase + "' to continue: ");
    if (answer == null || !answer.strip().equalsIgnoreCase(phrase)) {
      throw new CommandFailure(change + " was not confirmed.", "Nothing was changed.");
    }
  }
}

package dev.stator.deploy.init;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Recognizes the copies that editors, merge tools and people leave in a directory. */
final class BackupFiles {
  private static final List<String> EXTENSIONS =
      List.of("json", "jsonl", "ndjson", "csv", "tsv", "ion", "yaml", "yml", "template");
  private static final String EXTENSION = "\\.(?:" + String.join("|", EXTENSIONS) + ")";
  private static final String MARK = "(?:bak|bkp|backup|old|orig|rej|save|sw[op]|crswap|te?mp)\\d*";
  private static final Pattern LEFTOVER =
      Pattern.compile(
          "(?i)#.*#|.*~|.*(?:conflicted copy|\\.sync-conflict-).*|.*"
              + EXTENSION
              + "(?:[-._~ ].*)?[-._~ ]"
              + MARK
              + "[-._\\d]*");

  /** These are backups only if the original exists. Its name is the two groups. */
  private static final List<Pattern> BACKUPS =
      List.of(
          Pattern.compile("(?i)(.+)\\.(?:bak|orig)\\d*(\\..+|)"),
          Pattern.compile("(?i)(.+)\\.(?:sw[op]|tmp)()"),
          Pattern.compile("(.+)[._](?:BACKUP|BASE|LOCAL|REMOTE)[._]\\d+(\\..+)"));

  private static final Pattern POSSIBLE_COPY =
      Pattern.compile(
          "(?i).+(?:[-._]"
              + MARK
              + "| \\(?copy[ (\\d)]*| \\(\\d+\\))(?:\\..+)?|.+"
              + EXTENSION
              + "(?!\\.(?:options|gz|zstd?)\\b|"
              + EXTENSION
              + ")[-._ ].+");

  private BackupFiles() {}

  static boolean isOne(Path path) {
    String name = String.valueOf(path.getFileName());
    return LEFTOVER.matcher(name).matches()
        || BACKUPS.stream()
            .map(pattern -> pattern.matcher(name))
            .anyMatch(copy -> copy.matches() && hasSibling(path, copy.group(1) + copy.group(2)));
  }

  /** Some editors replace the extension: Orders.bak is the backup of Orders.json. */
  private static boolean hasSibling(Path path, String name) {
    return Files.exists(path.resolveSibling(name))
        || EXTENSIONS.stream()
            .anyMatch(each -> Files.exists(path.resolveSibling(name + "." + each)));
  }

  /** Whether the name fits both a copy and intended input, as orders.old.json does. */
  static boolean mayBeOne(Path path) {
    return POSSIBLE_COPY.matcher(String.valueOf(path.getFileName())).matches();
  }
}

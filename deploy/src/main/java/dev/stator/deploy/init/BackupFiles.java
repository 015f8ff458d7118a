package dev.stator.deploy.init;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Recognizes the copies that editors, merge tools and file managers leave in a directory. */
final class BackupFiles {
  private static final String MARK = "(?:bak|bkp|backup|old|orig|rej|save|sw[op]|te?mp)\\d*";
  private static final Pattern BACKUP =
      Pattern.compile("(?i)#.*#|.*~|.*\\." + MARK + "|.*(?:conflicted copy|\\.sync-conflict-).*");

  /** These are copies only if the original exists. Its name is the two groups. */
  private static final List<Pattern> COPIES =
      List.of(
          Pattern.compile("(?i)(.+?)(?:\\." + MARK + "|(?: -)? \\(?copy[ (\\d)]*)(\\..+)"),
          Pattern.compile("(.+)[._](?:BACKUP|BASE|LOCAL|REMOTE)[._]\\d+(\\..+)"),
          Pattern.compile(
              "(?i)(.+)(\\.(?:jsonl?|ndjson|csv|tsv|ion|ya?ml))(?!\\.(?:options|gz|zstd?)\\b)[-._ ].+"));

  private BackupFiles() {}

  static boolean isOne(Path path) {
    String name = String.valueOf(path.getFileName());
    return BACKUP.matcher(name).matches()
        || COPIES.stream()
            .map(pattern -> pattern.matcher(name))
            .anyMatch(copy ->
                copy.matches() && Files.exists(path.resolveSibling(copy.group(1) + copy.group(2))));
  }
}

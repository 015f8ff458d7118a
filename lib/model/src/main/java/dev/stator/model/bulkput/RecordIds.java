package dev.stator.model.bulkput;

import java.util.List;

/**
 * Identifies the bulk put records that a command writes, so that each is applied only once.
 *
 * @param jobNumber see {@link SettledRecords}
 * @param numbers the {@linkplain RecordRanges#number number} of each record, in the command's order
 * @param keepsOldImages whether the receipt of a failed condition holds the existing item
 */
public record RecordIds(long jobNumber, List<Long> numbers, boolean keepsOldImages) {
  public RecordIds {
    numbers = List.copyOf(numbers);
  }

  /** Returns the ID of the record at one position of the command. */
  public RecordIds at(int position) {
    return new RecordIds(jobNumber, List.of(numbers.get(position)), keepsOldImages);
  }
}

package dev.stator.chaos.workload;

import java.util.List;

/** Items that indexes sort in several ways, and one index that comes and goes. Calls block. */
public interface IndexedStore {
  /**
   * @param group by which a global index finds it; negative: no index has it
   * @param rank by which items of a group are sorted; negative: likewise
   */
  Answer<Boolean> put(int item, int group, int rank);

  /** Changes what no index sorts by. */
  Answer<Boolean> touch(int item, int value);

  Answer<Boolean> delete(int item);

  /** Takes away what indexes sort by: the item stays, its rows go. */
  Answer<Boolean> clear(int item);

  /** Returns the item's ranks in a local index, with strong consistency. */
  Answer<List<Integer>> localRanks(int item);

  /** Adds a global index to the table, or deletes it when it is there. */
  Answer<IndexToggle> toggleIndex();

  /** Whether an index is being built or deleted. */
  Answer<Boolean> changing();
}

package dev.stator.storage.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.fixture.Commands;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A change that arrives during an update of the index is not lost. */
class BacklogTest {
  private static final Bytes KEY = VectorNode.key("a");

  private final Backlog backlog =
      new Backlog(Commands.TABLE, KeyRange.ALL, new MemoryAccount(1 << 20));

  @Test
  void aKeyThatChangesWhileItIsIndexedWaitsForTheNextBatch() {
    backlog.add(KEY);
    assertEquals(KEY, backlog.take());
    backlog.add(KEY);
    assertNull(backlog.take());
    backlog.indexed();
    assertEquals(KEY, backlog.take());
  }

  @Test
  void aChildInheritsTheKeysThatAreBeingIndexed() {
    backlog.add(KEY);
    assertEquals(KEY, backlog.take());
    assertEquals(List.of(KEY), backlog.within(KeyRange.ALL).keys());
  }

  @Test
  void aComparisonThatBeganBeforeAnOverflowVerifiesNothing() {
    var all = backlog.unverified();
    var compared = backlog.nextUnverified();
    backlog.invalidate();
    backlog.verified(compared.range(), compared.generation());
    assertEquals(all, backlog.unverified());
  }
}

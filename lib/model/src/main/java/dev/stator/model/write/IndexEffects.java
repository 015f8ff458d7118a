package dev.stator.model.write;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * What a write did to the indexes of its table.
 *
 * @param localUnits write units of each local index, in the order of their definition, which never
 *     changes
 * @param globalUnits write units of the global indexes, omitting those with none
 * @param collectionBytes size of the item collection after the write, index rows included
 * @param vectorBytes metered bytes of the vector indexes, omitting those with none
 * @param tableUnits write units of a table with vector indexes, or 0 if they follow from the item's
 *     sizes. See {@link VectorMetering#tableUnits}
 */
public record IndexEffects(
    List<Integer> localUnits,
    List<GlobalUnits> globalUnits,
    long collectionBytes,
    List<VectorBytes> vectorBytes,
    int tableUnits) {
  public IndexEffects {
    localUnits = List.copyOf(localUnits);
    globalUnits = List.copyOf(globalUnits);
    vectorBytes = List.copyOf(vectorBytes);
  }

  /** Without units of the table. */
  public IndexEffects(
      List<Integer> localUnits,
      List<GlobalUnits> globalUnits,
      long collectionBytes,
      List<VectorBytes> vectorBytes) {
    this(localUnits, globalUnits, collectionBytes, vectorBytes, 0);
  }

  /** For a write that changes no vector index. */
  public IndexEffects(
      List<Integer> localUnits, List<GlobalUnits> globalUnits, long collectionBytes) {
    this(localUnits, globalUnits, collectionBytes, List.of());
  }

  /**
   * Adds the index units of a later write of the same table. The collection size is that write's.
   */
  public IndexEffects plus(IndexEffects later) {
    var local = new ArrayList<Integer>(localUnits.size());
    for (int i = 0; i < localUnits.size(); i++) {
      local.add(localUnits.get(i) + later.localUnits.get(i));
    }
    var global = new LinkedHashMap<Integer, GlobalUnits>();
    var vectors = new LinkedHashMap<Long, VectorBytes>();
    for (var effects : List.of(this, later)) {
      for (var each : effects.globalUnits) {
        global.merge(each.indexId, each, (a, b) -> new GlobalUnits(a.indexId, a.units + b.units));
      }
      for (var each : effects.vectorBytes) {
        vectors.merge(each.indexId, each, (a, b) -> new VectorBytes(a.indexId, a.bytes + b.bytes));
      }
    }
    return new IndexEffects(
        local, List.copyOf(global.values()), later.collectionBytes, List.copyOf(vectors.values()));
  }

  /**
   * The write units of a global index. It is identified by ID, because global indexes can be added
   * and deleted.
   */
  public record GlobalUnits(int indexId, int units) {}

  /** The bytes that a write is charged for in the vector index with this ID. */
  public record VectorBytes(long indexId, int bytes) {}
}

package dev.stator.router.request.plan;

import dev.stator.model.cluster.TableRecord;

/** A read, write or search of the items of one table. */
public interface TableAccess {
  TableRecord table();
}

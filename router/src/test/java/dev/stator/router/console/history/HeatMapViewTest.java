package dev.stator.router.console.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.heat.HotKey;
import dev.stator.model.history.HeatGrid;
import dev.stator.router.console.endpoint.ConsoleJson;
import dev.stator.router.request.operation.TestRouter;
import java.util.List;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class HeatMapViewTest {

  @Test
  void keysNeedAPermissionAndColdKeysAreOmitted() {
    var router = new TestRouter().withMusic();
    router.call("PutItem", "{'TableName':'Music','Item':{'p':{'S':'secret'},'s':{'N':'1'}}}");
    var image = router.cluster.image();
    int id = image.tables().values().iterator().next().schema().tableId();
    var row = router.cluster.rowKeys().iterator().next();
    var peaks =
        DoubleStream.of(1_500, 75, 74)
            .mapToObj(load -> new HotKey(id, 0, HotKey.Kind.ACCESSED_KEY, row, load))
            .toList();
    var grid =
        new HeatGrid(0, 2_000, List.of(new HeatGrid.Section(id, 32)), List.of(), List.of(), peaks);

    var shown = HeatMapView.of(grid, image, _ -> true);
    var hidden = HeatMapView.of(grid, image, _ -> false);

    assertTrue(ConsoleJson.of(shown).toString().contains("secret"));
    assertFalse(ConsoleJson.of(hidden).toString().contains("secret"));
    assertEquals(
        List.of(0.5, 0.025),
        hidden.hottestKeys().stream().map(HeatMapView.Key::limitShare).toList());
  }
}

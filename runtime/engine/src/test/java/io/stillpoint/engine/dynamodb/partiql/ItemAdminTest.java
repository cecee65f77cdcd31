package io.stillpoint.engine.dynamodb.partiql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Items;
import io.stillpoint.engine.request.Response;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what the item explorer passes to the dispatcher. */
@Tag("OPS-14")
class ItemAdminTest {
  private final List<Object> events = new ArrayList<>();
  private final Items items =
      new ItemAdmin((request, reply) -> {
        events.add(request.caller().principal().policies().get(0).name());
        reply.accept(new Response(200, Bytes.utf8("{}"), () -> events.add("released")));
      });

  private void run(String statement) {
    items.select(
        new Items.Sender("console", "root", "", "000000000000"),
        new Items.Query(statement, null, 1, null));
  }

  @Test
  void passesOnlySelectsAndWithReadOnlyRole() {
    assertThrows(
        AdminException.class, () -> run("DELETE FROM Music WHERE pk = 1"), "[OPS-14/read-only]");
    assertThrows(AdminException.class, () -> run("SELECT * FROM Music WHERE pk = '\ud800'"));
    run("SELECT * FROM Music");
    assertEquals(List.of("read-only", "released"), events);
  }
}

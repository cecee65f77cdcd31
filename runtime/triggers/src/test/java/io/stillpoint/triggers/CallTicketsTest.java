package io.stillpoint.triggers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("DEV-3")
class CallTicketsTest {
  private final CallTickets tickets = new CallTickets(url -> 1);
  private final List<String> granted = new ArrayList<>();

  private CallTickets.Ticket request(String name) {
    return tickets.request("url", () -> granted.add(name));
  }

  @Test
  void grantsInOrderOfAsking() {
    var a = request("a");
    var b = request("b");
    request("c");
    a.close();
    request("a again");
    b.close();
    assertEquals(List.of("a", "b", "c"), granted);
  }

  @Test
  void freesNoPlaceWhenWaiterLeavesOrTicketClosesTwice() {
    var a = request("a");
    request("b");
    var c = request("c");
    request("d");
    a.close();
    a.close();
    c.close();
    assertEquals(List.of("a", "b"), granted);
  }

  @Test
  void countsEachUrlByItself() {
    request("a");
    assertTrue(tickets.request("other", () -> {}).isGranted());
  }
}

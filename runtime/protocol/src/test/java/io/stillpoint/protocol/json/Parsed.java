package io.stillpoint.protocol.json;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.protocol.memory.MemoryBudget;

/** Parses JSON without a memory limit. */
public final class Parsed {
  private static final MemoryBudget MEMORY = MemoryBudget.forRequests(Long.MAX_VALUE);

  private Parsed() {}

  public static Json.Obj json(Bytes text) {
    try (MemoryBudget.Reservation memory = MEMORY.newReservation()) {
      return JsonReader.parse(text, memory);
    }
  }
}

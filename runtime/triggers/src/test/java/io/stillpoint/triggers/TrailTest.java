package io.stillpoint.triggers;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.changelog.Bookmark;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("OPS-22")
class TrailTest {
  @Test
  void keepsPlaceCloseBeforeAnyRollback() {
    Trail trail = new Trail(List.of(), Optional.empty(), Optional.empty());
    int end = 100_000;
    for (int position = 0; position < end; position++) {
      trail = trail.afterMove(new Bookmark(position, 0), new Bookmark(position + 1, 0));
    }
    for (int lost = 1; lost < end / 10; lost++) {
      long fork = end - lost;
      long resumed =
          trail.places().stream()
              .mapToLong(Bookmark::position)
              .filter(place -> place <= fork)
              .max()
              .orElse(0);
      assertTrue(fork - resumed <= 4L * lost, "after losing " + lost + ": " + trail);
    }
  }
}

package io.stillpoint.tck.model;

import java.util.List;
import java.util.Random;

/** Makes the minor choices that a {@link Scenario} leaves to the seed. */
record Choices(Random random) {
  boolean flip() {
    return random.nextBoolean();
  }

  int below(int bound) {
    return random.nextInt(bound);
  }

  <T> T pick(List<T> values) {
    return values.get(below(values.size()));
  }
}

package io.stillpoint.tck.storage;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.model.CheckedReads;
import io.stillpoint.tck.model.Generator;
import io.stillpoint.tck.model.Shape;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares the backend with the reference model while a generator combines writes, pages,
 * snapshots, catalog changes and restarts, at each size of keys, values and batches.
 */
@Tag("DDB-3")
@Tag("DDB-4")
@Tag(Contracts.FULL)
public abstract class ModelContract extends ContractTest {
  /** Small data is cheap, so it gets several sets of scenarios, which cover most triples. */
  private static final int SMALL_PASSES = 5;

  @ParameterizedTest
  @EnumSource
  void behavesLikeReferenceModel(Shape shape) {
    requireObservable(
        !Contracts.isBusy() || !EnumSet.of(Shape.MEDIUM, Shape.HUGE_VALUES).contains(shape),
        "some sizes, which a busy run omits");
    Generator generator = new Generator(shape, seed(), backendUnderTest(), new OpenInstances());
    boolean small = shape == Shape.SMALL;
    // Even a slow machine tries every value, and every pair if data is small and commits are fast.
    int minimum = Generator.scenariosFor(small ? backendUnderTest().repetitions(1) : 0);
    int goal = Generator.scenariosFor(small ? rounds(SMALL_PASSES) : 1);
    grow(
        "scenarios of shape " + shape,
        minimum,
        goal,
        (from, to) -> generator.runScenarios(to - from));
    generator.compareEverything();
  }

  /** The engine acts on these properties, and the other tests verify the harness's declarations. */
  @Test
  void declaresWhatIsTested() {
    Map<String, ?> properties = backendUnderTest().properties();
    if (ScanOrder.KEY.name().equals(properties.get(BackendProperties.SCAN_ORDER))) {
      require(
          "VEND-4/declared",
          "scan order KEY is the order of the keys",
          CheckedReads.isKeyOrder(backendUnderTest().partitionOrder()),
          () -> "another partitionOrder()");
    }
    if (properties.get(BackendProperties.PERMITS) instanceof Integer permits) {
      requireEqual(
          "VEND-4/declared",
          "limits() has the declared permits",
          permits,
          storage().limits().permits());
    }
    if (properties.get(BackendProperties.SLOTS) instanceof Integer slots) {
      requireEqual(
          "VEND-4/declared", "limits() has the declared slots", slots, storage().limits().slots());
    }
  }

  private final class OpenInstances implements Generator.Instances {
    @Override
    public List<BackendUnderTest.Instance> all() {
      return instances();
    }

    @Override
    public void reopen() throws IOException {
      ModelContract.this.reopen();
    }
  }
}

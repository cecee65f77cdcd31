package io.stillpoint.engine.table.lifecycle;

import io.stillpoint.server.hook.StepListener;
import java.util.function.Consumer;

/** Adapts lambdas to test hooks, which are deliberately not functional interfaces. */
public final class StepListeners {
  private StepListeners() {}

  public static <S> StepListener<S> of(Consumer<S> action) {
    return new StepListener<>() {
      @Override
      public void accept(S step) {
        action.accept(step);
      }
    };
  }
}

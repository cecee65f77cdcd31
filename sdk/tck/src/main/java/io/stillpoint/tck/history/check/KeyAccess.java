package io.stillpoint.tck.history.check;

import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Key;
import io.stillpoint.tck.history.Operation.Returns;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.View;
import org.jspecify.annotations.Nullable;

/**
 * The effect of an operation on one key, together with what the client observed there. Immutable.
 */
sealed interface KeyAccess {
  Key key();

  /** Returns the resulting image, or null if this access is impossible in state {@code before}. */
  @Nullable Image apply(Image before);

  boolean isReadOnly();

  /** Returns the image that the client received, or null if it received none. */
  @Nullable Image observed();

  /** A write that may have taken effect; {@code returned} is null if no item was returned. */
  record AppliedWrite(Write write, @Nullable Image returned) implements KeyAccess {
    @Override
    public Key key() {
      return write.key();
    }

    @Override
    public @Nullable Image apply(Image before) {
      if (!write.condition().holds(before)) {
        return null;
      }
      Image after = write.mutation().apply(before);
      if (returned != null) {
        Image expected = write.returns() == Returns.ALL_NEW ? after : before;
        if (!expected.equals(returned)) {
          return null;
        }
      }
      return after;
    }

    @Override
    public boolean isReadOnly() {
      return write.mutation() instanceof io.stillpoint.tck.history.Mutation.Check;
    }

    @Override
    public @Nullable Image observed() {
      return returned;
    }
  }

  /** A write whose condition failed; {@code seen} is null if the item was not reported. */
  record FailedCondition(Write write, @Nullable Image seen) implements KeyAccess {
    @Override
    public Key key() {
      return write.key();
    }

    @Override
    public @Nullable Image apply(Image before) {
      boolean possible = !write.condition().holds(before) && (seen == null || seen.equals(before));
      return possible ? before : null;
    }

    @Override
    public boolean isReadOnly() {
      return true;
    }

    @Override
    public @Nullable Image observed() {
      return seen;
    }
  }

  /** A read of one key. */
  record ItemRead(Key key, View view, Image image) implements KeyAccess {
    @Override
    public @Nullable Image apply(Image before) {
      return before.project(view).equals(image) ? before : null;
    }

    @Override
    public boolean isReadOnly() {
      return true;
    }

    @Override
    public Image observed() {
      return image;
    }
  }
}

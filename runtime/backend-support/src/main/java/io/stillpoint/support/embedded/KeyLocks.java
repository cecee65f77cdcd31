package io.stillpoint.support.embedded;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.support.embedded.Calls.Call;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Locks keys of the store. A call asks for all of its locks at once, and waits only for earlier
 * calls that conflict with it, so no call deadlocks or starves. Thread-safe.
 */
final class KeyLocks {
  private static final class Claim {
    final Set<Bytes> shared;
    final Set<Bytes> exclusive;
    final CompletableFuture<Void> released = new CompletableFuture<>();

    Claim(Collection<Bytes> shared, Collection<Bytes> exclusive) {
      this.shared = new HashSet<>(shared);
      this.exclusive = new HashSet<>(exclusive);
    }

    boolean conflictsWith(Claim other) {
      return overlap(exclusive, other.exclusive)
          || overlap(exclusive, other.shared)
          || overlap(shared, other.exclusive);
    }

    private static boolean overlap(Set<Bytes> a, Set<Bytes> b) {
      return a.size() > b.size() ? overlap(b, a) : a.stream().anyMatch(b::contains);
    }
  }

  /** The claims of the calls that hold or await locks: at most one per thread. */
  private final List<Claim> claims = new ArrayList<>();

  /** Runs an action under locks. Throws without running it if the call is canceled first. */
  <T> T holding(
      Call call, Collection<Bytes> shared, Collection<Bytes> exclusive, Supplier<T> action) {
    Claim claim = new Claim(shared, exclusive);
    try {
      enqueue(claim).forEach(earlier -> call.await(earlier.released));
      return action.get();
    } finally {
      synchronized (this) {
        claims.remove(claim);
      }
      claim.released.complete(null);
    }
  }

  /** Adds a claim, and returns the earlier ones that conflict with it. */
  private synchronized List<Claim> enqueue(Claim claim) {
    List<Claim> conflicting = claims.stream().filter(claim::conflictsWith).toList();
    claims.add(claim);
    return conflicting;
  }
}

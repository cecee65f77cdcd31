package io.stillpoint.api.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/** Records multi-step operations, allowing one active {@link Intent} per scope (COORD-3). */
@ConsumerType
public interface Intents {
  /**
   * Creates an active intent unless its key exists or its scope is busy. Safe to retry.
   *
   * @param key the idempotency key; if it exists, the other arguments are ignored
   */
  BeginResult begin(String key, String scope, String kind, Bytes payload, Deadline deadline);

  /**
   * Completes an active intent. Has no effect on a completed one. The store may delete a completed
   * intent, and so free its key, once 10,000 later intents have been attempted.
   *
   * @return whether this call completed the intent
   */
  boolean complete(String key, Bytes result, Deadline deadline);

  /** Returns all active intents, oldest first. */
  List<Intent> active(Deadline deadline);

  /** The result of {@link #begin}. */
  sealed interface BeginResult {
    /** This call created the intent. */
    record Created(Intent intent) implements BeginResult {}

    /** An active or completed intent already has this key. */
    record Existing(Intent intent) implements BeginResult {}

    /** Another intent is active in the scope. Nothing was changed. */
    record Busy(Intent holder) implements BeginResult {}
  }
}

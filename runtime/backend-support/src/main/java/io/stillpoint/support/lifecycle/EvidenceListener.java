package io.stillpoint.support.lifecycle;

import io.stillpoint.api.backend.LocalEvidence;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.support.config.Note;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;

/**
 * The part of a {@link StatusListener} that asks the engine's {@link LocalEvidence}. The service is
 * looked up for each call, because the engine may start later than a backend, or restart. A
 * framework without the engine, such as the TCK's, has no evidence.
 */
abstract class EvidenceListener implements StatusListener {
  private static final String NOT_RUNNING = "The engine is not running.";

  private final BundleContext context;
  private final String instance;
  private final boolean hasEngine;

  EvidenceListener(BundleContext context, String instance) {
    this.context = context;
    this.instance = instance;
    hasEngine =
        Stream.of(context.getBundles())
            .map(Bundle::getSymbolicName)
            .anyMatch(LocalEvidence.ENGINE_BUNDLE::equals);
  }

  @Override
  public Optional<String> reasonToWait() {
    return hasEngine
        ? find().map(LocalEvidence::problem).orElse(Optional.of(NOT_RUNNING))
        : Optional.empty();
  }

  @Override
  public Optional<String> creationRefusal(String location) {
    return hasEngine
        ? find()
            .orElseThrow(() -> new TransientException(NOT_RUNNING))
            .creationRefusal(instance, location)
        : Optional.empty();
  }

  @Override
  public void allowCreation(String location) throws IOException {
    require().allowCreation(instance, location);
  }

  @Override
  public Note note(String key) {
    return note(instance, key);
  }

  @Override
  public Note sharedNote(String key) {
    return note(LocalEvidence.ALL_INSTANCES, key);
  }

  private Note note(String owner, String key) {
    if (!hasEngine) {
      return Note.inMemory();
    }
    return new Note() {
      @Override
      public Optional<String> read() throws IOException {
        return require().read(owner, key);
      }

      @Override
      public void write(String text) throws IOException {
        require().write(owner, key, text);
      }
    };
  }

  private LocalEvidence require() throws IOException {
    return find().orElseThrow(() -> new IOException(NOT_RUNNING));
  }

  /** The framework releases the service when either bundle stops. */
  private Optional<LocalEvidence> find() {
    return Optional.ofNullable(context.getServiceReference(LocalEvidence.class))
        .map(context::getService);
  }
}

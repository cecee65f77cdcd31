package io.stillpoint.engine.deployment;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.support.config.Note;
import java.io.IOException;
import java.util.Optional;

/** A text in the {@link LocalState} that belongs to one instance. Thread-safe. */
final class InstanceNote implements Note {
  private final LocalState.Section<Optional<String>> section;

  InstanceNote(LocalState state, String instance, String key) {
    section = state.text("instance/" + instance + "/" + key);
  }

  @Override
  public Optional<String> read() {
    return section.get();
  }

  @Override
  public void write(String text) throws IOException {
    try {
      section.set(Optional.of(text));
    } catch (AdminException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public void writeWithoutSync(String text) {
    section.setWithoutSync(Optional.of(text));
  }
}

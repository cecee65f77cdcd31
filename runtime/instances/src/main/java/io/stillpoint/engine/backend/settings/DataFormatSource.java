package io.stillpoint.engine.backend.settings;

import io.stillpoint.format.table.DataFormat;
import org.osgi.service.component.annotations.Component;

/**
 * Tells which formats this server may write. Until the server knows its deployment, those are the
 * oldest, which every server can read. Thread-safe.
 */
@Component(service = DataFormatSource.class)
public final class DataFormatSource {
  private volatile DataFormat current = DataFormat.ORIGINAL;

  public DataFormat current() {
    return current;
  }

  public void set(DataFormat format) {
    current = format;
  }
}

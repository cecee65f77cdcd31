package io.stillpoint.api.storage;

import java.util.Objects;

/**
 * Data in an instance's database that belongs to no table.
 *
 * @param name the database's name for the data, as accepted by {@link Diagnostics#reclaim}
 * @param bytes the approximate storage size
 */
public record Orphan(String name, long bytes) {
  public Orphan {
    Objects.requireNonNull(name, "name");
  }
}

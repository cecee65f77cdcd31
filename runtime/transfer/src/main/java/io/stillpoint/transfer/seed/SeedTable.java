package io.stillpoint.transfer.seed;

import io.stillpoint.protocol.model.CreateTable;
import io.stillpoint.protocol.model.TableChange;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * One validated table of a {@link Seed}.
 *
 * @param changes what CreateTable cannot turn on: time to live and point-in-time recovery
 * @param streamPolicy the resource policy of its stream
 * @param items the files and export folders, in order. If a key repeats, its last item wins
 * @param itemCount the number of items in those, including repeated keys
 */
record SeedTable(
    CreateTable request,
    List<TableChange> changes,
    Optional<String> streamPolicy,
    List<Path> items,
    long itemCount) {
  String name() {
    return request.table().name();
  }
}

/** The stored formats of items, keys and table definitions. */
@org.jspecify.annotations.NullMarked
module io.stillpoint.format {
  requires transitive io.stillpoint.api;
  requires static org.jspecify;
  requires static org.osgi.annotation.bundle;
  requires static org.osgi.annotation.versioning;

  exports io.stillpoint.format.entry;
  exports io.stillpoint.format.item;
  exports io.stillpoint.format.key;
  exports io.stillpoint.format.table;
}

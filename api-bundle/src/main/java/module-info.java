/** The service provider interface that storage backends implement. */
@org.jspecify.annotations.NullMarked
module io.stillpoint.api {
  requires static org.jspecify;
  requires static org.osgi.annotation.bundle;
  requires static org.osgi.annotation.versioning;

  exports io.stillpoint.api.backend;
  exports io.stillpoint.api.bytes;
  exports io.stillpoint.api.coordination;
  exports io.stillpoint.api.error;
  exports io.stillpoint.api.snapshot;
  exports io.stillpoint.api.storage;
}

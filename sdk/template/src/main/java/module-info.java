/** A storage backend for Stillpoint. Add a {@code requires} line for your database's driver. */
@org.jspecify.annotations.NullMarked
module io.stillpoint.vendor {
  requires io.stillpoint.api;
  requires io.stillpoint.support;
  requires org.slf4j;
  requires static org.apache.felix.framework;
  requires static org.jspecify;
  requires static org.osgi.service.component.annotations;
}

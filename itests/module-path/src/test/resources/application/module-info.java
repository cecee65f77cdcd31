/** A program that embeds Stillpoint's engine and SQLite backend, with no OSGi framework. */
module io.stillpoint.check {
  requires io.stillpoint.api;
  requires io.stillpoint.engine;
  requires io.stillpoint.sqlite;
  requires io.stillpoint.support;
}

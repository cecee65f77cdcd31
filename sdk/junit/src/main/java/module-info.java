/** The JUnit 5 extension. */
@org.jspecify.annotations.NullMarked
module io.stillpoint.junit {
  requires transitive org.junit.jupiter.api;
  requires static org.jspecify;

  exports io.stillpoint.junit;

  opens io.stillpoint.junit to
      org.junit.platform.commons;
}

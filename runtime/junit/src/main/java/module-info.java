/** The JUnit 5 extension. */
module io.stillpoint.junit {
  requires transitive org.junit.jupiter.api;

  exports io.stillpoint.junit;

  opens io.stillpoint.junit to
      org.junit.platform.commons;
}

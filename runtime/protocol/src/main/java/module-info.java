/** DynamoDB's requests, expressions and errors. Knows nothing of storage. */
@org.jspecify.annotations.NullMarked
module io.stillpoint.protocol {
  requires transitive io.stillpoint.format;
  requires com.fasterxml.jackson.core;
  requires com.github.benmanes.caffeine;
  requires org.slf4j;
  requires static org.jspecify;

  exports io.stillpoint.protocol.error;
  exports io.stillpoint.protocol.expression;
  exports io.stillpoint.protocol.gzip;
  exports io.stillpoint.protocol.json;
  exports io.stillpoint.protocol.memory;
  exports io.stillpoint.protocol.model;
  exports io.stillpoint.protocol.partiql;
  exports io.stillpoint.protocol.validation;
}

package io.stillpoint.protocol.partiql;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.StatementRequest;

/**
 * Parses statements, caches those that take parameters, and binds them to a request. Thread-safe.
 */
public final class StatementCache {
  private static final int MAX_CHARACTERS = 128 * 1024;

  // Eviction runs on the calling thread: a common-pool thread could keep this bundle loaded.
  private final Cache<String, ParsedStatement> parsed =
      Caffeine.newBuilder()
          .maximumWeight(MAX_CHARACTERS)
          .weigher((String text, ParsedStatement statement) -> text.length())
          .executor(Runnable::run)
          .build();

  /**
   * Parses a statement and substitutes its parameters.
   *
   * @throws ServiceException VALIDATION if either is invalid
   */
  public BoundStatement bind(StatementRequest request) {
    try {
      ParsedStatement statement =
          request.parameters().isEmpty()
              ? StatementParser.parse(request.text())
              : parsed.get(request.text(), StatementParser::parse);
      return statement.bind(request);
    } catch (ServiceException e) {
      StatementParameters.check(request.parameters());
      throw e;
    }
  }
}

package io.stillpoint.protocol.partiql;

import io.stillpoint.protocol.error.ServiceException;

/** The forms of message with which a statement is refused. */
final class Refusals {
  private Refusals() {}

  /** For text that is not PartiQL. */
  static ServiceException malformed(String reason) {
    return ServiceException.validation(
        "Statement wasn't well formed, can't be processed: " + reason);
  }

  static ServiceException tooDeep(int limit) {
    return malformed("More than " + limit + " levels of nesting");
  }

  static ServiceException at(Token token, String problem) {
    return ServiceException.validation(problem + " at " + token.position());
  }

  /** For an expression that DynamoDB lacks, or lacks in this place. */
  static ServiceException unsupported(Node node) {
    return ServiceException.validation("Unsupported operation: " + node.typeName());
  }

  static ServiceException unsupported(Node.Clause clause) {
    return at(clause.token(), "Unsupported clause: " + clause.name());
  }

  static ServiceException aliasing() {
    return ServiceException.validation("Aliasing is not supported");
  }
}

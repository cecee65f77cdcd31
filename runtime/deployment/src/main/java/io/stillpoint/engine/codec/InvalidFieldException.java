package io.stillpoint.engine.codec;

/** Reports a missing or invalid field. It gains its path on the way out of the nested values. */
final class InvalidFieldException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private final String path;
  private final String problem;

  /** Takes the end of a sentence about the field, such as "is missing". It must show no value. */
  InvalidFieldException(String problem) {
    this("", problem);
  }

  private InvalidFieldException(String path, String problem) {
    super("the field '" + path + "' " + problem);
    this.path = path;
    this.problem = problem;
  }

  /** Returns this error with the name or index of the enclosing value before its path. */
  InvalidFieldException within(String parent) {
    return new InvalidFieldException(path.isEmpty() ? parent : parent + "." + path, problem);
  }
}

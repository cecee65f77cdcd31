package io.stillpoint.engine.backend.probe;

/** Reports an answer of a backend that no state of its database can excuse. */
public final class WrongAnswerException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public WrongAnswerException(String message) {
    super(message);
  }

  /** Throws this exception unless an answer is right. */
  public static void require(boolean right, String otherwise) {
    if (!right) {
      throw new WrongAnswerException(otherwise);
    }
  }
}

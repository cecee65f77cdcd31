package io.stillpoint.console.web;

/** Rejects a request with an HTTP status and a message for the operator. */
final class HttpException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;

  HttpException(int status, String message) {
    super(message, null, false, false);
    this.status = status;
  }

  static HttpException notFound() {
    return new HttpException(404, "Not found.");
  }

  static HttpException malformed() {
    return new HttpException(400, "The request is not valid HTTP/1.1.");
  }

  int status() {
    return status;
  }
}

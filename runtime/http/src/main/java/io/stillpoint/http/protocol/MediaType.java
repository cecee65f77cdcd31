package io.stillpoint.http.protocol;

/** The content types of requests and responses. */
public enum MediaType {
  /** The type that the AWS SDKs send. */
  JSON_1_0("application/x-amz-json-1.0"),
  JSON_1_1("application/x-amz-json-1.1"),
  /** No Content-Type header, as in DynamoDB's responses to non-API requests. */
  NONE("");

  private final String text;

  MediaType(String text) {
    this.text = text;
  }

  /** Returns the header value, or an empty string for {@link #NONE}. */
  public String text() {
    return text;
  }

  /**
   * Parses a Content-Type header, ignoring parameters. Returns {@link #NONE} if it is null or
   * unknown.
   */
  public static MediaType of(String header) {
    if (header == null) {
      return NONE;
    }
    if (header.equals(JSON_1_0.text)) {
      return JSON_1_0;
    }
    int end = header.indexOf(';');
    String type = (end < 0 ? header : header.substring(0, end)).trim();
    if (type.equalsIgnoreCase(JSON_1_0.text)) {
      return JSON_1_0;
    }
    return type.equalsIgnoreCase(JSON_1_1.text) ? JSON_1_1 : NONE;
  }
}

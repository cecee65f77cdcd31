package io.stillpoint.engine.dynamodb.sts;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.request.Response;
import io.stillpoint.protocol.error.Throwables;
import java.util.List;
import java.util.stream.Collectors;

/** An element of an STS response. Immutable. */
final class Xml {
  private static final String NAMESPACE = " xmlns=\"https://sts.amazonaws.com/doc/2011-06-15/\"";

  private final String markup;

  private Xml(String name, String attributes, String content) {
    markup = "<" + name + attributes + ">" + content + "</" + name + ">";
  }

  static Xml text(String name, String text) {
    return new Xml(name, "", text.codePoints().mapToObj(Xml::escape).collect(Collectors.joining()));
  }

  static Xml element(String name, Xml... children) {
    return new Xml(name, "", join(List.of(children)));
  }

  static Response result(String action, List<Xml> members, String requestId) {
    return document(
        200,
        action + "Response",
        new Xml(action + "Result", "", join(members)),
        element("ResponseMetadata", text("RequestId", requestId)));
  }

  static Response error(StsException failure, String requestId) {
    StsError error = failure.error;
    return document(
            error.status,
            "ErrorResponse",
            element(
                "Error",
                text("Type", error.status < 500 ? "Sender" : "Receiver"),
                text("Code", error.code),
                text("Message", Throwables.message(failure))),
            text("RequestId", requestId))
        .withReason(error.code + ": " + Throwables.message(failure));
  }

  private static Response document(int status, String root, Xml... children) {
    return new Response(
        status, Bytes.utf8(new Xml(root, NAMESPACE, join(List.of(children))).markup));
  }

  private static String join(List<Xml> elements) {
    return elements.stream().map(element -> element.markup).collect(Collectors.joining());
  }

  /** Escapes markup, and replaces control characters and whatever else XML 1.0 cannot hold. */
  private static String escape(int c) {
    return switch (c) {
      case '<' -> "&lt;";
      case '>' -> "&gt;";
      case '&' -> "&amp;";
      case 0xFFFE, 0xFFFF -> "?";
      default ->
          c < ' ' || Character.getType(c) == Character.SURROGATE ? "?" : Character.toString(c);
    };
  }
}

package io.stillpoint.protocol.partiql;

import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Syntax;
import java.util.ArrayList;
import java.util.List;

/** Turns names and paths into document paths. */
final class PathLowering {
  private static final int MAX_INDEX_DIGITS = 9;

  private PathLowering() {}

  static boolean isPath(Node node) {
    return node instanceof Node.Name || node instanceof Node.Path;
  }

  static Syntax.Path path(Node node) {
    if (!(node instanceof Node.Path path)) {
      return Syntax.Path.of(name(node));
    }
    List<Syntax.Step> steps = new ArrayList<>();
    steps.add(new Syntax.Step.Name(name(path.root())));
    for (Node.Step step : path.steps()) {
      steps.add(step(step.key() == null ? path : step.key()));
    }
    return new Syntax.Path(steps);
  }

  static String name(Node node) {
    if (!(node instanceof Node.Name)) {
      throw unexpected(node);
    }
    return nonEmpty(node.token().text());
  }

  private static Syntax.Step step(Node key) {
    Token token = key.token();
    if (key instanceof Node.Literal && token.kind() == Token.Kind.STRING) {
      return new Syntax.Step.Name(nonEmpty(token.text()));
    }
    if (!(key instanceof Node.Literal) || token.kind() != Token.Kind.NUMBER) {
      throw unexpected(key);
    }
    if (!token.isUnsignedInteger() || token.text().length() > MAX_INDEX_DIGITS) {
      throw ServiceException.validation(
          "List index is not within the allowable range; index: [" + token.text() + "]");
    }
    return new Syntax.Step.Index(token.text());
  }

  private static String nonEmpty(String name) {
    if (name.isEmpty()) {
      throw ServiceException.validation("Path component cannot be an empty string");
    }
    return name;
  }

  static ServiceException unexpected(Node node) {
    return Refusals.at(node.token(), "Unexpected path component");
  }
}

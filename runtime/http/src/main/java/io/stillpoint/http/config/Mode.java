package io.stillpoint.http.config;

import io.stillpoint.server.config.Development;
import java.util.function.UnaryOperator;

/** What the launcher's options say about the endpoint's clients. */
public enum Mode {
  /** Probes get the answers of Amazon's endpoints. */
  STANDARD,
  /** Probes get the answers of DynamoDB Local, because the server was started with its flags. */
  DYNAMODB_LOCAL,
  /** With {@code --dev}: probes are answered likewise, and rejected requests are logged. */
  DEVELOPMENT;

  static Mode of(UnaryOperator<String> frameworkProperties) {
    if (Development.isEnabled(frameworkProperties)) {
      return DEVELOPMENT;
    }
    return Boolean.parseBoolean(frameworkProperties.apply(Development.DYNAMODB_LOCAL))
        ? DYNAMODB_LOCAL
        : STANDARD;
  }
}

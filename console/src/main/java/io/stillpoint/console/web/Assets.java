package io.stillpoint.console.web;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves the web console's static files, and its libraries from their WebJars. */
final class Assets {
  /** Allows no other folder and no {@code ..}, so a path cannot reach other resources. */
  private static final Pattern PATH =
      Pattern.compile("/(?:webjars/([a-z]+)/)?((?:[\\w-]+\\.){1,2}(html|css|js|svg))");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

  private Assets() {}

  static void send(WebExchange exchange) throws IOException {
    Matcher path = PATH.matcher(exchange.path().equals("/") ? "/index.html" : exchange.path());
    if (!path.matches()) {
      throw HttpException.notFound();
    }
    try (InputStream content =
        open((path.group(1) == null ? "/web/" : webJarFolder(path.group(1))) + path.group(2))) {
      exchange.send(200, TYPES.get(path.group(3)) + "; charset=utf-8", content.readAllBytes());
    }
  }

  private static String webJarFolder(String library) throws IOException {
    Properties artifact = new Properties();
    try (InputStream content =
        open("/META-INF/maven/org.webjars.npm/" + library + "/pom.properties")) {
      artifact.load(content);
    }
    return "/META-INF/resources/webjars/"
        + library
        + "/"
        + artifact.getProperty("version")
        + "/dist/";
  }

  private static InputStream open(String resource) {
    return Optional.ofNullable(Assets.class.getResourceAsStream(resource))
        .orElseThrow(HttpException::notFound);
  }
}

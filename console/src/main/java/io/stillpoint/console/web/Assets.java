package io.stillpoint.console.web;

import static java.nio.charset.StandardCharsets.UTF_8;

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
  static final Pattern PATH =
      Pattern.compile("/(?:webjars/([a-z]+)/)?((?:[\\w-]+\\.){1,2}(html|css|js|svg))");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

  /** Matches the end of an import from an npm package, such as {@code @codemirror/view}. */
  private static final Pattern PACKAGE_IMPORT =
      Pattern.compile(" from '@?(\\w[\\w/-]*)';$", Pattern.MULTILINE);

  private Assets() {}

  static void send(WebExchange exchange) throws IOException {
    Matcher path = PATH.matcher(exchange.path().equals("/") ? "/index.html" : exchange.path());
    if (!path.matches()) {
      throw HttpException.notFound();
    }
    try (InputStream content =
        open((path.group(1) == null ? "/web/" : webJarFolder(path.group(1))) + path.group(2))) {
      String text = resolveImports(new String(content.readAllBytes(), UTF_8));
      exchange.send(200, TYPES.get(path.group(3)) + "; charset=utf-8", text.getBytes(UTF_8));
    }
  }

  /**
   * Points imports of npm packages at their copies, most of which {@code bnd.bnd} makes. An import
   * map would do the same, but is an inline script, which the content security policy forbids.
   */
  private static String resolveImports(String text) {
    return PACKAGE_IMPORT
        .matcher(text)
        .replaceAll(found -> " from './npm." + found.group(1).replace('/', '-') + ".js';");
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

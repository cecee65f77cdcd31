package io.stillpoint.plugins.jar;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;

/**
 * Encodes the states of all plugins as properties named {@code FIELD/BUNDLE}. They are not part of
 * the engine's state file, because the launcher needs them to choose the bundles. The data folder's
 * format number covers this layout.
 */
final class PluginIndex {
  private static final String DECLARED = "declared/";
  private static final String PINNED = "pinned/";
  private static final String PREVIOUS = "previous/";
  private static final String FAILED_UPDATE = "withdrawn/";
  private static final String REASON = "reason/";
  private static final String PROBATION = "probation/";
  private static final String REVERSIBLE = "reversible/";
  private static final String FAILURE = "failure/";

  private PluginIndex() {}

  static String encode(Collection<PluginState> states) throws IOException {
    Properties index = new Properties();
    for (PluginState state : states) {
      String bundle = state.bundle();
      index.setProperty(DECLARED + bundle, format(state.declared()));
      state.pinned().ifPresent(source -> index.setProperty(PINNED + bundle, format(source)));
      state.previous().ifPresent(source -> index.setProperty(PREVIOUS + bundle, format(source)));
      if (state.probation().isPresent()) {
        ProbationState probation = state.probation().get();
        index.setProperty(PROBATION + bundle, probation.version());
        index.setProperty(REVERSIBLE + bundle, String.valueOf(probation.reversible()));
        probation.failure().ifPresent(reason -> index.setProperty(FAILURE + bundle, reason));
      }
      if (state.failedUpdate().isPresent()) {
        index.setProperty(FAILED_UPDATE + bundle, state.failedUpdate().get().sha256());
        index.setProperty(REASON + bundle, state.failedUpdate().get().reason());
      }
    }
    StringWriter text = new StringWriter();
    index.store(text, null);
    return text.toString();
  }

  /** Returns the states by symbolic name. */
  static Map<String, PluginState> decode(String text) throws IOException {
    Properties index = new Properties();
    try {
      index.load(new StringReader(text));
    } catch (IllegalArgumentException e) {
      throw new DamagedException();
    }
    Map<String, PluginState> states = new TreeMap<>();
    for (String key : index.stringPropertyNames()) {
      String bundle = key.substring(key.indexOf('/') + 1);
      states.put(
          bundle,
          new PluginState(
              bundle,
              parse(index, DECLARED + bundle).orElseThrow(DamagedException::new),
              parse(index, PINNED + bundle),
              parse(index, PREVIOUS + bundle),
              Optional.ofNullable(index.getProperty(FAILED_UPDATE + bundle))
                  .map(jar ->
                      new PluginState.FailedUpdate(jar, index.getProperty(REASON + bundle, ""))),
              parseProbation(index, bundle)));
    }
    return states;
  }

  private static Optional<ProbationState> parseProbation(Properties index, String bundle) {
    return Optional.ofNullable(index.getProperty(PROBATION + bundle))
        .map(version ->
            new ProbationState(
                version,
                Boolean.parseBoolean(index.getProperty(REVERSIBLE + bundle)),
                Optional.ofNullable(index.getProperty(FAILURE + bundle))));
  }

  private static String format(Source source) {
    if (source instanceof Source.Stored stored) {
      return stored.sha256();
    } else if (source instanceof Source.Deployed) {
      throw new IllegalArgumentException("a file in deploy/ may change, so it cannot be recorded");
    }
    return source instanceof Source.Shipped ? "shipped" : "absent";
  }

  private static Optional<Source> parse(Properties index, String key) throws IOException {
    String value = index.getProperty(key);
    if (value == null) {
      return Optional.empty();
    } else if (value.matches("[0-9a-f]{64}")) {
      return Optional.of(new Source.Stored(value));
    }
    return switch (value) {
      case "shipped" -> Optional.of(Source.SHIPPED);
      case "absent" -> Optional.of(Source.ABSENT);
      default -> throw new DamagedException();
    };
  }

  /** Tells that the text is no index. */
  static final class DamagedException extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedException() {
      super(
          "this server's list of plugins is damaged. To rebuild it from the deployment, start once with --pin and the jar of the home instance's backend.");
    }
  }
}

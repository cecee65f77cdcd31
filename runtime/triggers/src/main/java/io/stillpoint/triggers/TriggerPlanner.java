package io.stillpoint.triggers;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.changelog.Bookmark;
import io.stillpoint.engine.changelog.stream.StreamReader;
import io.stillpoint.engine.deployment.KnownTimelines;
import io.stillpoint.engine.feature.TableLookup;
import io.stillpoint.engine.feature.TableStreams;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.StreamDefinition;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.model.StreamRef;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.server.net.HostNames;
import io.stillpoint.triggers.admin.Triggers.Definition;
import io.stillpoint.triggers.admin.Triggers.Start;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Validates an operator's definition, and finds its place in the stream. Blocks, and throws {@link
 * AdminException}.
 */
@Component(service = TriggerPlanner.class)
public final class TriggerPlanner {
  // Lambda's limits (API Reference, CreateEventSourceMapping and CreateFunction).
  private static final int MAX_BATCH_SIZE = 10_000;
  private static final int MAX_RETRIES = 10_000;
  private static final Duration MAX_TIMEOUT = Duration.ofMinutes(15);
  private static final Duration MAX_WINDOW = Duration.ofMinutes(5);

  private final TableLookup lookup;
  private final TableStreams streams;
  private final KnownTimelines timelines;
  private final EngineClock clock;

  @Activate
  public TriggerPlanner(
      @Reference TableLookup lookup,
      @Reference TableStreams streams,
      @Reference KnownTimelines timelines,
      @Reference EngineClock clock) {
    this.lookup = lookup;
    this.streams = streams;
    this.timelines = timelines;
    this.clock = clock;
  }

  Trigger plan(Definition given, Start start) {
    Definition definition = given.withFilters(FilterCriteria.patternsOf(given.filters()));
    requireInRange("--batch-size", definition.batchSize(), 1, MAX_BATCH_SIZE);
    requireInRange("--retries", definition.retries(), 0, MAX_RETRIES);
    requireInRange("--timeout", definition.timeout().toSeconds(), 1, MAX_TIMEOUT.toSeconds());
    requireInRange(
        "--batching-window", definition.batchingWindow().toSeconds(), 0, MAX_WINDOW.toSeconds());
    definition
        .concurrency()
        .ifPresent(calls -> requireInRange("--concurrency", calls, 1, TriggerService.CALL_THREADS));
    checkTarget(definition);
    TableDefinition table = find(definition.account(), definition.table());
    StreamDefinition stream =
        ChangeLogSettings.of(table)
            .enabledStream()
            .orElseThrow(() ->
                new AdminException(
                    "Table '"
                        + table.name()
                        + "' has no stream. Enable one with the StreamSpecification of UpdateTable."));
    if (!definition.deadLetterTable().isEmpty()) {
      checkDeadLetterTable(find(definition.account(), definition.deadLetterTable()), table);
    }
    String id = Trigger.KIND + "-" + UUID.randomUUID().toString().substring(0, 8);
    return streams.read(
        definition.account(),
        new StreamRef(TableRef.of(lookup.region(), table), stream.label()),
        reader ->
            new Trigger(
                id,
                definition,
                table.id(),
                lookup.region(),
                stream.label(),
                stream.shards(),
                placeOf(start, reader),
                Optional.ofNullable(timelines.current(reader.instance()))));
  }

  private Bookmark placeOf(Start start, StreamReader reader) {
    return switch (start) {
      case Start.Latest _ -> reader.latest();
      case Start.TrimHorizon _ -> reader.trimHorizon();
      case Start.AtTime(Instant time) -> {
        if (time.isBefore(clock.instant().minus(StreamDefinition.RETENTION))) {
          throw new AdminException(
              "The stream keeps only 24 hours of records. Use a later time, or trim-horizon.");
        }
        yield reader.at(time);
      }
    };
  }

  private static void requireInRange(String option, long value, long min, long max) {
    if (value < min || value > max) {
      throw new AdminException(option + " must be from " + min + " to " + max + ".");
    }
  }

  private static void checkTarget(Definition definition) {
    URI url =
        parse(definition.url())
            .orElseThrow(() ->
                new AdminException(
                    "--url must be an HTTP or HTTPS URL without a user or a query. To send a token, use --secret."));
    try {
      if (HttpFunctionTransport.token(definition).isPresent() && !HostNames.isConfidential(url)) {
        throw new AdminException("A secret is sent only over HTTPS, or to this machine.");
      }
    } catch (IOException | IllegalArgumentException e) {
      throw new AdminException("Cannot use the secret: " + e.getMessage() + ".");
    }
  }

  /** Refuses the parts in which a URL would carry a secret, because listings show it. */
  private static Optional<URI> parse(String text) {
    try {
      return Optional.of(new URI(text))
          .filter(url ->
              text.matches("https?://.*")
                  && url.getHost() != null
                  && url.getUserInfo() == null
                  && url.getQuery() == null);
    } catch (URISyntaxException e) {
      return Optional.empty();
    }
  }

  private static void checkDeadLetterTable(TableDefinition deadLetters, TableDefinition source) {
    if (deadLetters.id().equals(source.id())
        || !deadLetters.key().attributes().equals(List.of(DeadLetters.KEY))) {
      throw new AdminException(
          "The dead-letter table must be another table, whose only key is the string '"
              + DeadLetters.KEY.name()
              + "'.");
    }
  }

  private TableDefinition find(String account, String table) {
    return lookup
        .find(
            TableRef.named(table), CallContext.forBackground(account, TableData.defaultDeadline()))
        .orElseThrow(() -> AdminException.tableNotFound(account, table))
        .definition();
  }
}

package io.stillpoint.console.output;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategy;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.databind.util.StdConverter;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.stillpoint.backup.admin.BackupSummary;
import io.stillpoint.backup.admin.TableVerifier;
import io.stillpoint.engine.admin.BackendDetails;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.JobState;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Progress;
import io.stillpoint.engine.admin.SwapPhase;
import io.stillpoint.engine.admin.SwapPlan;
import io.stillpoint.engine.admin.SwapSummary;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Maps records to JSON, using component names as keys. An empty optional becomes null, an instant
 * an ISO-8601 string, and a duration a number of milliseconds under a key ending in {@code Millis}.
 */
public final class Json {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .addModules(new Jdk8Module(), new JavaTimeModule())
          .disable(
              SerializationFeature.WRITE_DATES_AS_TIMESTAMPS,
              SerializationFeature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS)
          .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
          .propertyNamingStrategy(new DurationNaming())
          .addMixIn(BackendDetails.class, InlineSummary.class)
          .addMixIn(Progress.class, ProgressEstimates.class)
          .addMixIn(JobState.class, StateName.class)
          .addMixIn(JobSummary.class, JobStage.class)
          .addMixIn(SwapSummary.class, EmptyPhase.class)
          .addMixIn(BackupSummary.class, EmptyConsistency.class)
          .addMixIn(TableVerifier.Scope.class, Labeled.class)
          .addMixIn(SwapPlan.class, PlanEstimate.class)
          .build();

  /** Writes an enum constant as its label. */
  private interface Labeled {
    @JsonValue
    String label();
  }

  private Json() {}

  /** Serializes a value as one line of JSON. */
  public static String write(Object value) {
    try {
      return MAPPER.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("Cannot serialize " + value.getClass().getName(), e);
    }
  }

  /**
   * Parses a JSON document.
   *
   * @throws IllegalArgumentException if the text is not valid JSON
   */
  public static JsonNode read(String text) {
    try {
      return MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("Invalid JSON: " + e.getMessage(), e);
    }
  }

  // Mix-ins keep Jackson annotations out of the engine's exported records.

  interface InlineSummary {
    @JsonUnwrapped
    BackendSummary summary();
  }

  @JsonPropertyOrder({"done", "total", "elapsed", "perSecond", "secondsLeft"})
  interface ProgressEstimates {
    @JsonProperty
    long perSecond();

    @JsonProperty
    OptionalLong secondsLeft();
  }

  /** The enum of a job's states may be private to its bundle, so Jackson must not inspect it. */
  @JsonSerialize(using = ToStringSerializer.class)
  interface StateName {}

  interface JobStage {
    @JsonProperty
    JobState.Stage stage();

    @JsonProperty
    boolean finished();
  }

  interface EmptyPhase {
    @JsonSerialize(converter = NameOrEmpty.class)
    Optional<SwapPhase> phase();
  }

  interface EmptyConsistency {
    @JsonSerialize(converter = NameOrEmpty.class)
    Optional<BackupSummary.Consistency> consistency();
  }

  /** Writes an absent constant as an empty string, for the keys that have never been null. */
  static final class NameOrEmpty extends StdConverter<Optional<? extends Enum<?>>, String> {
    @Override
    public String convert(Optional<? extends Enum<?>> value) {
      return value.map(Enum::name).orElse("");
    }
  }

  interface PlanEstimate {
    @JsonProperty
    OptionalLong estimatedSeconds();
  }

  private static final class DurationNaming extends PropertyNamingStrategy {
    private static final long serialVersionUID = 1L;

    @Override
    public String nameForGetterMethod(MapperConfig<?> config, AnnotatedMethod method, String name) {
      return method.getRawType() == Duration.class ? name + "Millis" : name;
    }
  }
}

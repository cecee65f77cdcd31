package io.stillpoint.protocol.model;

import io.stillpoint.format.table.Throughput;
import io.stillpoint.format.table.Throughput.Units;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.ConstraintCheck;
import io.stillpoint.protocol.validation.Shape;
import io.stillpoint.protocol.validation.TableNames;
import io.stillpoint.protocol.validation.TypeCheck;
import org.jspecify.annotations.Nullable;

/** Validates and decodes parameters that table operations share. */
final class TableParameters {

  private static final long MAX_UNITS = 1_000_000_000_000L;

  private static final Shape.Struct NAME = Shape.struct("TableName", Shapes.TABLE_NAME);

  private TableParameters() {}

  /** Validates like {@link Input#validate}, but checks TableName before the other constraints. */
  static Input validate(Json.Obj request, Shape.Struct shape) {
    TypeCheck.check(request, shape);
    Input input = new Input(request);
    String name = input.text("TableName");
    if (name == null) {
      throw Input.invalid(
          "The parameter 'TableName' is required but was not present in the request");
    }
    if (name.length() < 3 || name.length() > 255) {
      ConstraintCheck.check(request, NAME);
    }
    ConstraintCheck.check(request, shape);
    return input;
  }

  /** Decodes the capacity settings of a table or global index. Absent values are left unset. */
  static Throughput throughput(Input input) {
    return new Throughput(
        units(input.struct("ProvisionedThroughput"), "ReadCapacityUnits", "WriteCapacityUnits"),
        units(input.struct("OnDemandThroughput"), "MaxReadRequestUnits", "MaxWriteRequestUnits"),
        units(input.struct("WarmThroughput"), "ReadUnitsPerSecond", "WriteUnitsPerSecond"));
  }

  private static Units units(@Nullable Input setting, String read, String write) {
    return setting == null ? Units.UNSET : new Units(units(setting, read), units(setting, write));
  }

  private static long units(Input setting, String name) {
    Long units = setting.number(name);
    if (units == null) {
      return 0;
    }
    // Only OnDemandThroughput can be -1 ("no limit"); the other shapes require at least 1.
    if (units > MAX_UNITS || units == 0 || units < -1) {
      throw Input.invalid("Given value " + units + " for " + name + " is out of bounds");
    }
    return units;
  }

  /** Decodes ResourceArn, which must be a table's ARN. */
  static TableRef resource(Input input) {
    String arn = input.text("ResourceArn");
    if (arn == null) {
      throw Input.invalid("Invalid TableArn");
    }
    StreamRef stream = stream(input);
    if (stream != null) {
      return stream.table();
    }
    if (!TableNames.isArn(arn)) {
      throw Input.invalid("Invalid TableArn: Invalid ResourceArn provided as input " + arn);
    }
    return TableRef.of(arn);
  }

  /** Returns the stream that ResourceArn names, or null if it names none. */
  static @Nullable StreamRef stream(Input input) {
    String arn = input.text("ResourceArn");
    return arn == null ? null : StreamRef.parse(arn);
  }
}

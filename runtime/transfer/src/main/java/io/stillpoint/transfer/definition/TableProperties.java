package io.stillpoint.transfer.definition;

import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.CreateTable;
import io.stillpoint.protocol.model.TableChange;
import io.stillpoint.protocol.model.UpdateContinuousBackups;
import io.stillpoint.protocol.model.UpdateTimeToLive;
import io.stillpoint.protocol.validation.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads a CreateTable request, a TableDescription, or the properties in the CloudFormation Template
 * Reference, "AWS::DynamoDB::Table". The three differ little, and files that people write mix them.
 */
record TableProperties(Consumer<String> notes) {
  private static final String TIME_TO_LIVE = "TimeToLiveSpecification";
  private static final String RECOVERY = "PointInTimeRecoverySpecification";
  private static final String PROVISIONED = "ProvisionedThroughput";
  private static final String KEY = "KMSMasterKeyId";

  /** Validates a table, which is named by its ID if it has no TableName. */
  Definition read(String id, Node properties) {
    Node name = properties.get("TableName").or(id);
    Node table = fromDescription(properties).with("TableName", name);
    boolean onDemand = table.get("BillingMode").is(TableDefinition.PAY_PER_REQUEST);
    Node creation =
        withoutUnusedCapacity(table, onDemand)
            .without(TIME_TO_LIVE, RECOVERY)
            .update(
                "GlobalSecondaryIndexes",
                indexes -> indexes.map(index -> withoutUnusedCapacity(index, onDemand)))
            .update("StreamSpecification", this::stream)
            .update("SSESpecification", this::encryption)
            .update("ResourcePolicy", new PolicyDocument(notes)::toText)
            .update("Tags", tags -> tags.map(this::tag));
    CreateTable request = validate(creation, CreateTable.SHAPE, CreateTable::from);
    List<TableChange> changes = new ArrayList<>();
    change(table, TIME_TO_LIVE, "Enabled")
        .ifPresent(change ->
            changes.add(validate(change, UpdateTimeToLive.SHAPE, UpdateTimeToLive::from)));
    change(table, RECOVERY, "PointInTimeRecoveryEnabled")
        .ifPresent(change ->
            changes.add(
                validate(change, UpdateContinuousBackups.SHAPE, UpdateContinuousBackups::from)));
    return new Definition(
        id, properties.place(), request, List.copyOf(changes), streamPolicy(table));
  }

  private Optional<String> streamPolicy(Node table) {
    Node stream = table.get("StreamSpecification");
    return Optional.of(stream.get("ResourcePolicy"))
        .filter(policy -> policy.isPresent() && isEnabled(stream).flag())
        .map(new PolicyDocument(notes)::toText)
        .filter(Node::isPresent)
        .map(Node::text);
  }

  private static Node isEnabled(Node stream) {
    return stream.get("StreamEnabled").or(Boolean.toString(stream.has("StreamViewType")));
  }

  private <T> T validate(Node request, Shape.Struct shape, Function<Json.Obj, T> decoder) {
    try {
      return decoder.apply(new Requests(notes).convert(request, shape));
    } catch (ServiceException e) {
      throw request.error("table '" + request.get("TableName").text() + "': " + e.getMessage());
    }
  }

  /** Returns the request that turns a setting on, or empty if the setting is off. */
  private static Optional<Node> change(Node table, String setting, String enabled) {
    Node value = table.get(setting);
    if (value.members().isEmpty() || !value.require(enabled).flag()) {
      return Optional.empty();
    }
    return Optional.of(
        new Node.Mapping(
            value.place(), Map.of("TableName", table.get("TableName"), setting, value)));
  }

  /** Adds the settings that a description has under other names. */
  private Node fromDescription(Node description) {
    Node table =
        description.has("TableStatus") ? withoutUnusedAttributes(description) : description;
    for (String name : List.of("BillingMode", "TableClass")) {
      table = table.with(name, table.get(name).or(table.get(name + "Summary").get(name)));
    }
    if (!table.has("BillingMode") && isZero(table.get(PROVISIONED))) {
      table = table.with("BillingMode", TableDefinition.PAY_PER_REQUEST);
    }
    Node encryption = table.get("SSEDescription");
    return table.with(
        "SSESpecification",
        table
            .get("SSESpecification")
            .with("SSEType", encryption.get("SSEType"))
            .with(KEY, encryption.get("KMSMasterKeyArn")));
  }

  /** A description can define attributes that no key uses, which CreateTable rejects. */
  private Node withoutUnusedAttributes(Node table) {
    List<String> used = attributesIn(table.without("AttributeDefinitions")).toList();
    List<Node> kept = new ArrayList<>();
    for (Node attribute : table.get("AttributeDefinitions").elements()) {
      String name = attribute.require("AttributeName").text();
      if (used.contains(name)) {
        kept.add(attribute);
      } else {
        notes.accept(attribute.place().skipped("the attribute '" + name + "'", "no key uses it"));
      }
    }
    return table.with("AttributeDefinitions", new Node.Sequence(table.place(), kept));
  }

  private static Stream<String> attributesIn(Node node) {
    if (node.has("AttributeName")) {
      return Stream.of(node.get("AttributeName").text());
    } else if (node instanceof Node.Mapping) {
      return node.members().values().stream().flatMap(TableProperties::attributesIn);
    }
    return node instanceof Node.Sequence
        ? node.elements().stream().flatMap(TableProperties::attributesIn)
        : Stream.empty();
  }

  /** DescribeTable reports zeros for an on-demand table. */
  private static boolean isZero(Node capacity) {
    return capacity.has("ReadCapacityUnits") && capacity.get("ReadCapacityUnits").is("0");
  }

  private Node withoutUnusedCapacity(Node tableOrIndex, boolean onDemand) {
    String unused = onDemand ? PROVISIONED : "OnDemandThroughput";
    return isZero(tableOrIndex.get(unused))
        ? tableOrIndex.without(unused)
        : skip(tableOrIndex, unused, "it belongs to the other BillingMode");
  }

  private Node stream(Node stream) {
    Node enabled = isEnabled(stream);
    Node explicit =
        skip(stream, "Tags", "a seed does not tag streams").with("StreamEnabled", enabled);
    return enabled.flag()
        ? explicit.without("ResourcePolicy")
        : skip(
            skip(explicit, "StreamViewType", "the stream is off"),
            "ResourcePolicy",
            "the stream is off");
  }

  private Node encryption(Node given) {
    Node encryption = given.without("SSEEnabled").with("Enabled", given.get("SSEEnabled"));
    if (!encryption.get("Enabled").or("true").flag()) {
      return skip(skip(encryption, "SSEType", "encryption is off"), KEY, "encryption is off");
    } else if (encryption.get(KEY) instanceof Node.Unresolved key) {
      return skip(encryption, KEY, key.reason());
    }
    return encryption.has(KEY)
        ? encryption.with("SSEType", given.get("SSEType").or("KMS"))
        : encryption;
  }

  /** A tag that cannot be resolved is not worth refusing its table. */
  private Node tag(Node tag) {
    if ((tag.has("Value") ? tag.get("Value") : tag) instanceof Node.Unresolved value) {
      String what =
          tag.has("Key") && tag.get("Key") instanceof Node.Text key
              ? "the tag '" + key.text() + "'"
              : "a tag";
      notes.accept(value.place().skipped(what, value.reason()));
      return new Node.Absent(tag.place());
    }
    return tag;
  }

  private Node skip(Node parent, String name, String reason) {
    if (parent.has(name)) {
      notes.accept(parent.get(name).place().skipped(name, reason));
    }
    return parent.without(name);
  }
}

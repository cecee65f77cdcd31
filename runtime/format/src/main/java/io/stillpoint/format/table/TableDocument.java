package io.stillpoint.format.table;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.table.Throughput.Units;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Converts a {@link TableDefinition} to and from the document that backends store. The document is
 * a DynamoDB item in canonical JSON, which avoids a second serialization format. See
 * docs/internals/format.md for its attributes.
 */
public final class TableDocument {
  private static final int FORMAT = 8;

  /**
   * Format 8 with a resource policy. Version 0.2.0 passes over a setting that it does not know, and
   * so would ignore a Deny. This number makes it refuse the table instead.
   */
  private static final int FORMAT_WITH_POLICY = 9;

  private TableDocument() {}

  public static Bytes encode(TableDefinition table) {
    Map<String, AttributeValue> item = new LinkedHashMap<>();
    item.put(
        "format", AttributeValue.n(AttachedPolicy.existsIn(table) ? FORMAT_WITH_POLICY : FORMAT));
    item.put("id", AttributeValue.s(table.id().toString()));
    item.put("account", AttributeValue.s(table.account()));
    item.put("name", AttributeValue.s(table.name()));
    item.put("status", AttributeValue.s(table.status().name()));
    item.put("created", AttributeValue.n(table.created().toEpochMilli()));
    item.put("key", key(table.key()));
    item.put("billingMode", AttributeValue.s(table.billingMode()));
    item.put("throughput", throughput(table.throughput()));
    item.put("tableClass", AttributeValue.s(table.tableClass()));
    item.put("deletionProtection", AttributeValue.bool(table.deletionProtection()));
    item.put(
        "indexes",
        new AttributeValue.L(table.indexes().stream().map(TableDocument::index).toList()));
    item.put("nextSpace", AttributeValue.n(table.nextSpace()));
    if (table.dueAt() != null) {
      item.put("dueAt", AttributeValue.n(table.dueAt().toEpochMilli()));
    }
    if (table.swap() != null) {
      item.put("swap", swap(table.swap()));
    }
    item.put("lineage", lineage(table.lineage()));
    item.put("settings", new AttributeValue.M(table.settings().stored()));
    return CanonicalJson.encode(item);
  }

  private static AttributeValue swap(TableSwap swap) {
    Map<String, AttributeValue> item = new LinkedHashMap<>();
    item.put("id", AttributeValue.s(swap.id()));
    item.put("role", AttributeValue.s(swap.role().name()));
    item.put("cutoverNumber", AttributeValue.n(swap.cutoverNumber()));
    item.put("peer", AttributeValue.s(swap.peer()));
    item.put("pauseDoublings", AttributeValue.n(swap.pauseDoublings()));
    return new AttributeValue.M(item);
  }

  private static TableSwap swap(DocumentFields item) {
    return new TableSwap(
        item.text("id"),
        TableSwap.Role.valueOf(item.text("role")),
        item.number("cutoverNumber"),
        item.text("peer"),
        Math.toIntExact(item.number("pauseDoublings")));
  }

  /**
   * Decodes a stored document.
   *
   * @throws UnsupportedFormatException if it has another format
   * @throws IllegalArgumentException if it is malformed
   */
  public static TableDefinition decode(Bytes document) {
    DocumentFields item = new DocumentFields(CanonicalJson.decodeItem(document));
    long format = item.number("format");
    if (format != FORMAT) {
      UnsupportedFormatException.check("The table document", format, FORMAT_WITH_POLICY);
    }
    List<IndexDefinition> indexes = new ArrayList<>();
    for (AttributeValue index : item.list("indexes")) {
      indexes.add(index(DocumentFields.of(index)));
    }
    TableSwap swap = item.has("swap") ? swap(item.map("swap")) : null;
    return new TableDefinition(
        TableId.of(item.text("id")),
        item.text("account"),
        item.text("name"),
        TableStatus.valueOf(item.text("status")),
        Instant.ofEpochMilli(item.number("created")),
        key(item.map("key")),
        item.text("billingMode"),
        throughput(item.map("throughput")),
        item.text("tableClass"),
        item.bool("deletionProtection"),
        indexes,
        Math.toIntExact(item.number("nextSpace")),
        item.has("dueAt") ? Instant.ofEpochMilli(item.number("dueAt")) : null,
        swap,
        lineage(item.map("lineage")),
        new TableSettings(item.map("settings").values()));
  }

  private static AttributeValue lineage(TableLineage lineage) {
    return new AttributeValue.M(
        Map.of(
            "cutoverNumber",
            AttributeValue.n(lineage.cutoverNumber()),
            "scanOrderSince",
            AttributeValue.n(lineage.scanOrderSince()),
            "beganInKeyOrder",
            AttributeValue.bool(lineage.beganInKeyOrder())));
  }

  private static TableLineage lineage(DocumentFields item) {
    return new TableLineage(
        item.number("cutoverNumber"), item.number("scanOrderSince"), item.bool("beganInKeyOrder"));
  }

  private static AttributeValue index(IndexDefinition index) {
    Map<String, AttributeValue> item = new LinkedHashMap<>();
    item.put("name", AttributeValue.s(index.name()));
    item.put("kind", AttributeValue.s(index.kind().name()));
    item.put("space", AttributeValue.n(index.space()));
    item.put("key", key(index.key()));
    item.put("projection", AttributeValue.s(index.projection().type().name()));
    item.put(
        "nonKeyAttributes",
        new AttributeValue.L(
            index.projection().nonKeyAttributes().stream().map(AttributeValue::s).toList()));
    item.put("status", AttributeValue.s(index.status().name()));
    item.put("backfilling", AttributeValue.bool(index.backfilling()));
    item.put("throughput", throughput(index.throughput()));
    if (index.vector() != null) {
      item.put("vector", vector(index.vector()));
    }
    return new AttributeValue.M(item);
  }

  private static IndexDefinition index(DocumentFields item) {
    List<String> nonKey = new ArrayList<>();
    for (AttributeValue name : item.list("nonKeyAttributes")) {
      nonKey.add(((AttributeValue.S) name).value());
    }
    return new IndexDefinition(
        item.text("name"),
        IndexDefinition.Kind.valueOf(item.text("kind")),
        Math.toIntExact(item.number("space")),
        key(item.map("key")),
        new Projection(Projection.Type.valueOf(item.text("projection")), nonKey),
        IndexStatus.valueOf(item.text("status")),
        item.bool("backfilling"),
        throughput(item.map("throughput")),
        item.has("vector") ? vector(item.map("vector")) : null);
  }

  private static AttributeValue vector(VectorSchema vector) {
    Map<String, AttributeValue> item = new LinkedHashMap<>();
    item.put("attribute", AttributeValue.s(vector.attribute()));
    item.put("dimensions", AttributeValue.n(vector.dimensions()));
    item.put("distance", AttributeValue.s(vector.distance().name()));
    putAttributes(item, "search", vector.searchSchema());
    return new AttributeValue.M(item);
  }

  private static VectorSchema vector(DocumentFields item) {
    return new VectorSchema(
        item.text("attribute"),
        Math.toIntExact(item.number("dimensions")),
        VectorSchema.Distance.valueOf(item.text("distance")),
        attributes(item, "search"));
  }

  private static AttributeValue key(KeySchema key) {
    Map<String, AttributeValue> item = new LinkedHashMap<>();
    putAttributes(item, "hash", key.partition());
    putAttributes(item, "range", key.sort());
    return new AttributeValue.M(item);
  }

  private static KeySchema key(DocumentFields item) {
    return new KeySchema(attributes(item, "hash"), attributes(item, "range"));
  }

  private static void putAttributes(
      Map<String, AttributeValue> item, String role, List<KeyAttribute> attributes) {
    for (int i = 0; i < attributes.size(); i++) {
      item.put(keyField(role, i), AttributeValue.s(attributes.get(i).name()));
      item.put(keyField(role, i) + "Type", AttributeValue.s(attributes.get(i).type().name()));
    }
  }

  private static List<KeyAttribute> attributes(DocumentFields item, String role) {
    List<KeyAttribute> attributes = new ArrayList<>();
    for (int i = 0; item.has(keyField(role, i)); i++) {
      String field = keyField(role, i);
      attributes.add(
          new KeyAttribute(
              item.text(field), AttributeValue.Type.valueOf(item.text(field + "Type"))));
    }
    return attributes;
  }

  /** Returns "hash", "hash2", "hash3" and so on. */
  private static String keyField(String role, int position) {
    return position == 0 ? role : role + (position + 1);
  }

  private static AttributeValue throughput(Throughput throughput) {
    Map<String, AttributeValue> item = new LinkedHashMap<>(encodeUnits(throughput.provisioned()));
    if (throughput.onDemand().isSet()) {
      item.put("onDemand", new AttributeValue.M(encodeUnits(throughput.onDemand())));
    }
    if (throughput.warm().isSet()) {
      item.put("warm", new AttributeValue.M(encodeUnits(throughput.warm())));
    }
    return new AttributeValue.M(item);
  }

  private static Map<String, AttributeValue> encodeUnits(Units units) {
    return Map.of("read", AttributeValue.n(units.read()), "write", AttributeValue.n(units.write()));
  }

  private static Throughput throughput(DocumentFields item) {
    return new Throughput(
        decodeUnits(item),
        item.has("onDemand") ? decodeUnits(item.map("onDemand")) : Units.UNSET,
        item.has("warm") ? decodeUnits(item.map("warm")) : Units.UNSET);
  }

  private static Units decodeUnits(DocumentFields item) {
    return new Units(item.number("read"), item.number("write"));
  }
}

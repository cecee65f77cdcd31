package io.stillpoint.backup.verify;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * What the verification of a table, or of its recovery archive, has found so far.
 *
 * @param time when it started
 * @param mismatches the number of all mismatches, including the repaired ones
 * @param findings describes the first mismatches; contains item keys, so it must not be logged
 */
public record Verification(
    TableId table,
    boolean archive,
    Instant time,
    long items,
    long mismatches,
    long repaired,
    List<String> findings) {
  private static final int MAX_FINDINGS = 100;
  private static final int MAX_CHARACTERS = 32 << 10;

  public static Verification start(TableId table, boolean archive, Instant now) {
    return new Verification(table, archive, now, 0, 0, 0, List.of());
  }

  /** Returns the number of mismatches that remain. */
  public long unrepaired() {
    return mismatches - repaired;
  }

  Verification withItems(long count) {
    return new Verification(table, archive, time, count, mismatches, repaired, findings);
  }

  /** Counts a mismatch, and describes it if there is room. */
  Verification with(Supplier<String> finding, boolean isRepaired) {
    List<String> all = new ArrayList<>(findings);
    if (all.size() < MAX_FINDINGS && all.stream().mapToInt(String::length).sum() < MAX_CHARACTERS) {
      all.add(finding.get() + (isRepaired ? " (repaired)" : ""));
    }
    return new Verification(
        table, archive, time, items, mismatches + 1, repaired + (isRepaired ? 1 : 0), all);
  }

  public JsonWriter write(JsonWriter out) {
    out.object().member("table", table.toString()).member("archive", archive);
    out.member("time", time.toString()).member("items", items);
    out.member("mismatches", mismatches).member("repaired", repaired).name("findings").array();
    findings.forEach(finding -> out.object().member("text", finding).endObject());
    return out.endArray().endObject();
  }

  public static Verification read(JsonFields in) {
    return new Verification(
        TableId.of(in.text("table")),
        in.flag("archive"),
        in.time("time"),
        in.number("items"),
        in.number("mismatches"),
        in.number("repaired"),
        in.children("findings").stream().map(finding -> finding.text("text")).toList());
  }
}

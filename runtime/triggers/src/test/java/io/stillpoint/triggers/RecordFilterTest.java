package io.stillpoint.triggers;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.admin.AdminException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("DEV-3")
class RecordFilterTest {
  private static final String IMAGE =
      "{'id':{'S':'ORDER#1'},'n':{'N':'5'},'paid':{'BOOL':true},'tags':{'SS':['a','b']},'lines':{'L':[{'M':{'sku':{'S':'x'},'n':{'N':'1'}}},{'M':{'sku':{'S':'y'},'n':{'N':'2'}}}]}}";

  private static boolean matches(String filter, String image) {
    String record = "{'eventName':'INSERT','dynamodb':{'SizeBytes':26,'NewImage':" + image + "}}";
    return RecordFilter.of(FilterCriteria.patternsOf(List.of(filter.replace('\'', '"'))))
        .test(Bytes.utf8(record.replace('\'', '"')));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'eventName':['REMOVE','INSERT']}",
        "{'eventName':[{'anything-but':['REMOVE']}]}",
        "{'$or':[{'eventName':['REMOVE']},{'dynamodb':{'SizeBytes':[{'numeric':['>',9]}]}}]}",
        "{'dynamodb':{'NewImage':{'id':{'S':[{'prefix':'ORDER#'}]},'n':{'N':['5']}}}}",
        "{'dynamodb':{'NewImage':{'paid':{'BOOL':[true]},'tags':{'SS':['b']}}}}",
        "{'dynamodb':{'NewImage':{'total':{'N':[{'exists':false}]}}}}",
        "{'eventName':['INSERT'],'dynamodb':{'OldImage':{'n':{'N':[{'exists':false}]}}}}",
        "{'dynamodb.NewImage.lines.L.M':{'sku':{'S':['y']},'n':{'N':['2']}}}",
        "{'Filters':[{'Pattern':'{\\'eventName\\':[\\'REMOVE\\']}'},{'Pattern':'{\\'eventName\\':[\\'INSERT\\']}'}]}",
        "{'Filters':[]}"
      })
  void passesMatch(String filter) {
    assertTrue(matches(filter, IMAGE));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'eventName':['INSERT'],'userIdentity':{'type':['Service']}}",
        "{'dynamodb':{'NewImage':{'n':{'N':[{'numeric':['=',5]}]}}}}",
        "{'dynamodb':{'NewImage':{'n':{'N':[{'exists':false}]}}}}",
        "{'dynamodb.NewImage.lines.L.M':{'sku':{'S':['y']},'n':{'N':['1']}}}",
        "{'FilterCriteria':{'Filters':[{'Pattern':'{\\'eventName\\':[\\'REMOVE\\']}'}]}}"
      })
  void filtersOutOthers(String filter) {
    assertFalse(matches(filter, IMAGE));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "INSERT",
        "[]",
        "{}",
        "{'eventName':'INSERT'}",
        "{'eventName':[]}",
        "{'event_name':['INSERT']}",
        "{'eventName':[{'like':'I'}]}",
        "{'eventName':['INSERT']} {}",
        "{'Filters':[{'pattern':'{}'}]}"
      })
  void refusesInvalidFilter(String filter) {
    assertThrows(AdminException.class, () -> matches(filter, IMAGE));
  }

  @Test
  void refusesPatternThatExpandsTooFar() {
    String filter =
        IntStream.range(0, 10)
            .mapToObj(i -> "'f" + i + "':{'$or':[{'a':[1]},{'b':[1]}]}")
            .collect(Collectors.joining(",", "{'dynamodb':{", "}}"));
    assertTrue(
        assertThrows(AdminException.class, () -> matches(filter, IMAGE))
            .getMessage()
            .contains("combinations"));
  }

  @Test
  void passesRecordThatItCannotRead() {
    assertTrue(matches("{'eventName':['INSERT']}", "{'" + "n".repeat(60_000) + "':{'S':''}}"));
  }
}

package io.stillpoint.plugins.jar;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the parsing of manifest headers in the form that bnd writes. */
@Tag("RT-7")
class ClauseTest {
  @Test
  void keepsQuotedSeparatorsInValues() {
    assertEquals(
        List.of(
            new Clause(List.of("a.b", "c"), Map.of("version", "[1.0,2)"), Map.of()),
            new Clause(
                List.of("osgi.ee"),
                Map.of(),
                Map.of("filter", "(&(osgi.ee=JavaSE)(version=17))", "resolution", "optional"))),
        Clause.parse(
            "a.b; c;version=\"[1.0,2)\",osgi.ee;filter:=\"(&(osgi.ee=JavaSE)(version=17))\""
                + ";resolution:=optional"));
  }

  @Test
  void stripsAttributeType() {
    assertEquals(
        List.of(
            new Clause(
                List.of("osgi.service"),
                Map.of("objectClass", "x.Y,z", "quoted", "say \"it\""),
                Map.of("effective", "active"))),
        Clause.parse(
            "osgi.service;objectClass:List<String>=\"x.Y,z\";quoted=\"say \\\"it\\\"\""
                + ";effective:=active"));
  }

  @Test
  void parsesEmptyHeaders() {
    assertEquals(List.of(), Clause.parse(null));
    assertEquals(List.of(), Clause.parse(" "));
    assertEquals(List.of(), Clause.parse(";singleton:=true"));
  }
}

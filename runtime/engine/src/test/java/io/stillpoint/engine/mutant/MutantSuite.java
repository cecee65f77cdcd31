package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import io.stillpoint.tck.mutant.MutantCheck;
import io.stillpoint.tck.mutant.MutantTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the tests of a module detect each of its mutants. */
@Tag("mutants")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class MutantSuite {
  private final List<List<Mutant>> lists;
  private Path folder;
  private MutantTable table;

  protected MutantSuite(List<List<Mutant>> lists) {
    this.lists = lists;
  }

  @BeforeAll
  void createTable(@TempDir Path temporary) {
    folder = temporary;
    table = new MutantTable(folder);
  }

  @AfterAll
  void printTable() throws InterruptedException {
    table.print();
  }

  @TestFactory
  @Tag("ci")
  Stream<DynamicTest> areCaught() {
    return table.tests(lists);
  }

  @Test
  void areUpToDate() throws IOException {
    MutantCheck.assertUpToDate(lists.stream().flatMap(List::stream).toList(), folder);
  }
}

// Contract tests for backends, and the history checker. The module is open for JUnit and Jackson.
@org.jspecify.annotations.NullMarked
open module io.stillpoint.tck {
  requires transitive io.stillpoint.api;
  requires transitive org.junit.jupiter.api;
  requires com.fasterxml.jackson.databind;
  requires io.stillpoint.format;
  requires io.stillpoint.server;
  requires io.stillpoint.support;
  requires java.management;
  requires org.apache.felix.configadmin;
  requires org.apache.felix.framework;
  requires org.junit.jupiter.params;
  requires org.osgi.service.component;
  requires software.amazon.awssdk.auth;
  requires software.amazon.awssdk.awscore;
  requires software.amazon.awssdk.core;
  requires software.amazon.awssdk.http;
  requires software.amazon.awssdk.http.apache5;
  requires software.amazon.awssdk.regions;
  requires software.amazon.awssdk.retries;
  requires software.amazon.awssdk.retries.api;
  requires software.amazon.awssdk.services.dynamodb;
  requires software.amazon.awssdk.utils;
  requires static org.junit.platform.launcher;
  requires static org.jspecify;

  exports io.stillpoint.tck.bundle;
  exports io.stillpoint.tck.compatibility;
  exports io.stillpoint.tck.coordination;
  exports io.stillpoint.tck.durability;
  exports io.stillpoint.tck.harness;
  exports io.stillpoint.tck.history;
  exports io.stillpoint.tck.history.check;
  exports io.stillpoint.tck.history.load;
  exports io.stillpoint.tck.requests;
  exports io.stillpoint.tck.snapshot;
  exports io.stillpoint.tck.storage;
  exports io.stillpoint.tck.suite;

  uses org.osgi.framework.launch.FrameworkFactory;
}

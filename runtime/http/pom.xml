<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.stillpoint</groupId>
    <artifactId>stillpoint</artifactId>
    <version>0.2.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>stillpoint-http</artifactId>
  <name>Stillpoint HTTP endpoint</name>
  <description>The DynamoDB wire protocol over HTTP/1.1</description>

  <dependencies>
    <dependency>
      <groupId>io.stillpoint</groupId>
      <artifactId>stillpoint-backend-support</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stillpoint</groupId>
      <artifactId>stillpoint-server-support</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stillpoint</groupId>
      <artifactId>stillpoint-engine-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.stillpoint</groupId>
      <artifactId>stillpoint-listener</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.component.annotations</artifactId>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.annotation.bundle</artifactId>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.annotation.versioning</artifactId>
    </dependency>
    <!-- Provides the OSGi API at compile time; the launcher supplies the framework. -->
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.framework</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>

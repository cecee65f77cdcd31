<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.stillpoint</groupId>
    <artifactId>stillpoint</artifactId>
    <version>0.2.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>stillpoint-bom</artifactId>
  <packaging>pom</packaging>
  <name>Stillpoint BOM</name>
  <description>The versions of Stillpoint's own libraries, and of nothing else</description>

  <properties>
    <internal.module>false</internal.module>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.stillpoint</groupId>
        <artifactId>stillpoint-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.stillpoint</groupId>
        <artifactId>stillpoint-backend-support</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.stillpoint</groupId>
        <artifactId>stillpoint-server-support</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.stillpoint</groupId>
        <artifactId>stillpoint-format</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.stillpoint</groupId>
        <artifactId>stillpoint-junit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <!-- Only history files and the HTTP workloads need these. Their versions could displace those of a driver. -->
      <dependency>
        <groupId>io.stillpoint</groupId>
        <artifactId>stillpoint-tck</artifactId>
        <version>${project.version}</version>
        <exclusions>
          <exclusion>
            <groupId>com.fasterxml.jackson.core</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <pomElements>
            <!-- Not inherited: only the entries above. -->
            <dependencyManagement>interpolate</dependencyManagement>
            <dependencies>remove</dependencies>
          </pomElements>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<archetype-descriptor xmlns="https://maven.apache.org/plugins/maven-archetype-plugin/archetype-descriptor/1.1.0" name="stillpoint-backend">
  <requiredProperties>
    <requiredProperty key="version">
      <defaultValue>0.1.0</defaultValue>
    </requiredProperty>
    <!-- The backend's name in the shell. -->
    <requiredProperty key="backend">
      <defaultValue>${artifactId.toLowerCase().replaceAll('[^a-z0-9]', '')}</defaultValue>
    </requiredProperty>
    <!-- The prefix of the class names. -->
    <requiredProperty key="className">
      <defaultValue>${artifactId.substring(0, 1).toUpperCase()}${artifactId.substring(1).replaceAll('[^A-Za-z0-9]', '')}</defaultValue>
    </requiredProperty>
  </requiredProperties>
  <fileSets>
    <fileSet filtered="true" packaged="true" encoding="UTF-8">
      <directory>src/main/java</directory>
      <excludes>
        <exclude>module-info.java</exclude>
      </excludes>
    </fileSet>
    <fileSet filtered="true" packaged="true" encoding="UTF-8">
      <directory>src/test/java</directory>
    </fileSet>
    <fileSet filtered="true" encoding="UTF-8">
      <directory/>
      <includes>
        <include>src/main/java/module-info.java</include>
        <include>bnd.bnd</include>
        <include>README.md</include>
        <include>SETTINGS.md</include>
        <include>.gitignore</include>
      </includes>
    </fileSet>
  </fileSets>
</archetype-descriptor>

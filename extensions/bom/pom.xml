<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent: a build that imports this BOM would also import the parent's versions of Netty, JUnit and other libraries. -->
  <groupId>io.whorl</groupId>
  <artifactId>whorl-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Whorl BOM</name>
  <description>Versions of the Whorl artifacts that belong together</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <distribution>repo</distribution>
    </license>
  </licenses>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.whorl</groupId>
        <artifactId>whorl</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.whorl</groupId>
        <artifactId>whorl-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.whorl</groupId>
        <artifactId>whorl-storage</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.whorl</groupId>
        <artifactId>whorl-transport</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.whorl</groupId>
        <artifactId>whorl-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.whorl</groupId>
        <artifactId>whorl-json</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.whorl</groupId>
        <artifactId>whorl-console</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.whorl</groupId>
        <artifactId>whorl-backup</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.whorl</groupId>
        <artifactId>whorl-micrometer</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.whorl</groupId>
        <artifactId>whorl-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <!-- The same versions as in the root pom, for the plugins that run in every module. -->
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>

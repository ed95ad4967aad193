<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.morphogen</groupId>
    <artifactId>morphogen</artifactId>
    <version>0.9.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>gateway</artifactId>
  <name>Morphogen gateway</name>
  <description>An Ethereum JSON-RPC endpoint for wallets that reads state through PIR.</description>

  <properties>
    <test.jvm.compilers>-XX:TieredStopAtLevel=1</test.jvm.compilers>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.morphogen</groupId>
      <artifactId>morphogen-client</artifactId>
      <exclusions>
        <exclusion>
          <groupId>io.grpc</groupId>
          <artifactId>grpc-netty-shaded</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.morphogen</groupId>
      <artifactId>morphogen-runtime</artifactId>
    </dependency>
    <!-- Java's own HTTP client speaks no SOCKS. -->
    <dependency>
      <groupId>org.eclipse.jetty</groupId>
      <artifactId>jetty-client</artifactId>
    </dependency>
    <dependency>
      <groupId>org.eclipse.jetty</groupId>
      <artifactId>jetty-server</artifactId>
    </dependency>
    <dependency>
      <groupId>org.eclipse.jetty.websocket</groupId>
      <artifactId>jetty-websocket-jetty-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.github.adraffy</groupId>
      <artifactId>ens-normalize</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <!-- The gateway and the provider have one default list. -->
      <resource>
        <directory>../typescript/src/wallet/contracts</directory>
        <includes>
          <include>mainnet-contracts.json</include>
        </includes>
        <targetPath>org/morphogen/gateway/contracts</targetPath>
      </resource>
    </resources>
  </build>
</project>

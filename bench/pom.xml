<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>org.kingcobra</groupId>
        <artifactId>kingcobra</artifactId>
        <version>0.3.0</version>
    </parent>
    <artifactId>bench</artifactId>
    <name>KingCobra :: bench</name>
    <description>Benchmarks: throughput and latency of a group, YCSB, and comparisons with other systems.</description>

    <properties>
        <module.name>org.kingcobra.bench</module.name>
        <!-- this module is not published -->
        <maven.deploy.skip>true</maven.deploy.skip>
        <maven.source.skip>true</maven.source.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
        <gpg.skip>true</gpg.skip>
        <protobuf.version>${protobuf.newest.version}</protobuf.version>
    </properties>

    <dependencies>
        <dependency>
            <groupId>org.kingcobra</groupId>
            <artifactId>bench-harness</artifactId>
        </dependency>
        <dependency>
            <groupId>org.kingcobra</groupId>
            <artifactId>arbiter-voting</artifactId>
        </dependency>
        <dependency>
            <groupId>org.kingcobra</groupId>
            <artifactId>bft-http</artifactId>
        </dependency>
        <dependency>
            <groupId>org.kingcobra</groupId>
            <artifactId>simulator</artifactId>
        </dependency>
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-handler</artifactId>
        </dependency>
        <dependency>
            <groupId>io.micrometer</groupId>
            <artifactId>micrometer-registry-prometheus</artifactId>
        </dependency>
        <dependency>
            <groupId>org.hdrhistogram</groupId>
            <artifactId>HdrHistogram</artifactId>
        </dependency>
        <dependency>
            <groupId>site.ycsb</groupId>
            <artifactId>core</artifactId>
        </dependency>
        <!-- The second engine. The benchmark also compares with its artifact. -->
        <dependency>
            <groupId>org.kingcobra</groupId>
            <artifactId>bft-bftsmart</artifactId>
        </dependency>
    </dependencies>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>org.kingcobra</groupId>
        <artifactId>kingcobra</artifactId>
        <version>0.3.0</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>
    <artifactId>simulator-workloads</artifactId>
    <name>KingCobra :: simulator-workloads</name>
    <description>The simulator's workloads for all services, and the planted bugs.</description>

    <properties>
        <module.name>org.kingcobra.workload</module.name>
        <!-- this module is not published -->
        <maven.deploy.skip>true</maven.deploy.skip>
        <maven.source.skip>true</maven.source.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
        <gpg.skip>true</gpg.skip>
        <forkCount>${test.forks.shared}</forkCount>
    </properties>

    <dependencies>
        <dependency>
            <groupId>org.kingcobra</groupId>
            <artifactId>arbiter-voting</artifactId>
        </dependency>
        <dependency>
            <groupId>org.kingcobra</groupId>
            <artifactId>simulator</artifactId>
        </dependency>
        <dependency>
            <groupId>org.kingcobra</groupId>
            <artifactId>simulator-protocol</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>jakarta.validation</groupId>
            <artifactId>jakarta.validation-api</artifactId>
        </dependency>
    </dependencies>

    <build>
        <resources>
            <resource>
                <directory>src/main/resources</directory>
            </resource>
            <!-- The launcher patches and compiles these sources at run time, to plant bugs. -->
            <resource>
                <directory>../../bft-core/protocol/src/main/java</directory>
                <targetPath>planted/sources</targetPath>
            </resource>
            <resource>
                <directory>../../bft-core/codec/src/main/java</directory>
                <targetPath>planted/sources</targetPath>
            </resource>
            <resource>
                <directory>../../bft-core/storage/src/main/java</directory>
                <targetPath>planted/sources</targetPath>
            </resource>
            <resource>
                <directory>../../bft-core/src/main/java</directory>
                <targetPath>planted/sources</targetPath>
                <includes>
                    <include>org/kingcobra/bft/**/*.java</include>
                </includes>
            </resource>
            <resource>
                <directory>../../mac-state/src/main/java</directory>
                <targetPath>planted/sources</targetPath>
                <includes>
                    <include>org/kingcobra/mac/**/*.java</include>
                </includes>
            </resource>
            <resource>
                <directory>../../arbiter-voting/src/main/java</directory>
                <targetPath>planted/sources</targetPath>
                <includes>
                    <include>org/kingcobra/court/*.java</include>
                    <include>org/kingcobra/market/*.java</include>
                </includes>
            </resource>
            <resource>
                <directory>../../brooks-iyengar/src/main/java</directory>
                <targetPath>planted/sources</targetPath>
                <includes>
                    <include>org/kingcobra/fusion/*.java</include>
                    <include>org/kingcobra/fusion/service/*.java</include>
                </includes>
            </resource>
        </resources>
    </build>
</project>

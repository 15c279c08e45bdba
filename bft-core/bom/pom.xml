<?xml version="1.0" encoding="UTF-8"?>
<!-- This POM has no parent, so a project that imports it gets no versions of other libraries. BomTest keeps it in step with the root POM. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <groupId>org.kingcobra</groupId>
    <artifactId>kingcobra-bom</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <packaging>pom</packaging>
    <name>KingCobra :: bom</name>
    <description>The bill of materials: one version for all modules of KingCobra.</description>
    <licenses>
        <license>
            <name>Apache-2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
        </license>
    </licenses>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>org.kingcobra</groupId>
                <artifactId>bft-core</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.kingcobra</groupId>
                <artifactId>bft-bftsmart</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.kingcobra</groupId>
                <artifactId>kingcobra-spring-boot-starter</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.kingcobra</groupId>
                <artifactId>brooks-iyengar</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.kingcobra</groupId>
                <artifactId>mac-state</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.kingcobra</groupId>
                <artifactId>mac-economy</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.kingcobra</groupId>
                <artifactId>arbiter-voting</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.kingcobra</groupId>
                <artifactId>simulator</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.kingcobra</groupId>
                <artifactId>cli-server</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.kingcobra</groupId>
                <artifactId>cli-tools</artifactId>
                <version>${project.version}</version>
            </dependency>
        </dependencies>
    </dependencyManagement>
</project>

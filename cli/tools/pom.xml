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
    <artifactId>cli-tools</artifactId>
    <name>KingCobra :: cli-tools</name>
    <description>The commands that show and analyse: demo, fuse, flow, merit, equilibrium and the imports.</description>

    <properties>
        <module.name>org.kingcobra.tools</module.name>
        <!-- The command line brings Logback, and SLF4J warns about a second provider. -->
        <maven.test.dependency.excludes>org.slf4j:slf4j-nop</maven.test.dependency.excludes>
        <!-- The build runs no other module in parallel with this one. -->
        <forkCount>2</forkCount>
        <protobuf.version>${protobuf.newest.version}</protobuf.version>
        <test.support.commands>${maven.multiModuleProjectDirectory}/cli/test-support/java</test.support.commands>
    </properties>

    <dependencies>
        <dependency>
            <groupId>org.kingcobra</groupId>
            <artifactId>cli-server</artifactId>
        </dependency>
        <dependency>
            <groupId>org.kingcobra</groupId>
            <artifactId>bft-bftsmart</artifactId>
        </dependency>
        <dependency>
            <groupId>org.kingcobra</groupId>
            <artifactId>mac-economy</artifactId>
        </dependency>
        <dependency>
            <groupId>org.kingcobra</groupId>
            <artifactId>simulator</artifactId>
        </dependency>
        <dependency>
            <groupId>org.apache.commons</groupId>
            <artifactId>commons-csv</artifactId>
        </dependency>
        <dependency>
            <groupId>blue.strategic.parquet</groupId>
            <artifactId>parquet-floor</artifactId>
        </dependency>
        <dependency>
            <groupId>io.airlift</groupId>
            <artifactId>aircompressor</artifactId>
        </dependency>
        <dependency>
            <groupId>org.awaitility</groupId>
            <artifactId>awaitility</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.duckdb</groupId>
            <artifactId>duckdb_jdbc</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <profiles>
        <profile>
            <id>spark</id>
            <dependencies>
                <!-- This makes Maven build the job first. Spark stays off this module's class path. -->
                <dependency>
                    <groupId>org.kingcobra</groupId>
                    <artifactId>flow-spark</artifactId>
                    <version>${project.version}</version>
                    <type>pom</type>
                    <scope>test</scope>
                </dependency>
            </dependencies>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-surefire-plugin</artifactId>
                        <configuration>
                            <systemPropertyVariables>
                                <kingcobra.spark>${maven.multiModuleProjectDirectory}/bench/spark/target</kingcobra.spark>
                            </systemPropertyVariables>
                        </configuration>
                    </plugin>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-failsafe-plugin</artifactId>
                        <configuration>
                            <systemPropertyVariables>
                                <kingcobra.spark>${maven.multiModuleProjectDirectory}/bench/spark/target</kingcobra.spark>
                            </systemPropertyVariables>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>

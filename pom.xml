<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.carrel</groupId>
  <artifactId>carrel</artifactId>
  <version>0.18.0</version>
  <name>Carrel</name>
  <description>Multi-user server for Shiny, Jupyter and RStudio sessions</description>
  <licenses>
    <license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0</url></license>
  </licenses>

  <properties>
    <!-- src/build/dist.sh collects the libraries of a release in another directory. -->
    <libraries>${project.build.directory}/lib</libraries>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-22T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>
    <netty.version>4.2.18.Final</netty.version>
    <tcnative.version>2.0.85.Final</tcnative.version>
    <pekko.version>1.7.0</pekko.version>
    <jackson.version>2.22.4</jackson.version>
    <aws.version>2.40.0</aws.version>
    <!-- Version 8 needs Jackson 3. -->
    <fabric8.version>7.8.0</fabric8.version>
    <junit.version>6.1.3</junit.version>
    <picocli.version>4.7.7</picocli.version>
    <sqlite.version>3.54.1.0</sqlite.version>
  </properties>

  <dependencies>
    <!-- the data plane -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId><version>${netty.version}</version></dependency>
    <!-- streams of the connections between nodes -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId><version>${netty.version}</version></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId><version>${netty.version}</version></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><version>${netty.version}</version><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><version>${netty.version}</version><classifier>linux-aarch_64</classifier><scope>runtime</scope></dependency>
    <!-- TLS to browsers by BoringSSL; other machines use the JDK's -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-classes</artifactId><version>${tcnative.version}</version></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><version>${tcnative.version}</version><classifier>linux-x86_64</classifier><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><version>${tcnative.version}</version><classifier>linux-aarch_64</classifier><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- JSON; YAML is read as nodes, for their line numbers -->
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson.version}</version></dependency>
    <dependency><groupId>com.fasterxml.jackson.datatype</groupId><artifactId>jackson-datatype-jsr310</artifactId><version>${jackson.version}</version></dependency>
    <dependency><groupId>com.fasterxml.jackson.datatype</groupId><artifactId>jackson-datatype-jdk8</artifactId><version>${jackson.version}</version></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>2.6</version></dependency>
    <!-- membership: failure detection, gossip, replicated facts; and finding each other on a network -->
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-distributed-data_2.13</artifactId><version>${pekko.version}</version>
      <exclusions><!-- only for replicated data on disk, which isn't used -->
        <exclusion><groupId>org.lmdbjava</groupId><artifactId>lmdbjava</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-slf4j_2.13</artifactId><version>${pekko.version}</version></dependency>
    <dependency><groupId>org.jmdns</groupId><artifactId>jmdns</artifactId><version>3.6.5</version></dependency>
    <!-- OpenID Connect, in lib/oidc: only who names such a provider needs it -->
    <dependency><groupId>com.nimbusds</groupId><artifactId>oauth2-oidc-sdk</artifactId><version>11.39</version><scope>provided</scope></dependency>
    <!-- machines of EC2. Not on the class path of the running program: 27 jars that only pools need, in lib/ec2 -->
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>ec2</artifactId><version>${aws.version}</version><scope>provided</scope>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws.version}</version><scope>provided</scope>
      <exclusions><!-- roles that are taken on: a profile's role_arn, or a token of Kubernetes -->
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>${aws.version}</version><scope>provided</scope></dependency>
    <!-- The Kubernetes client, in lib/kubernetes. Its modules are listed one by one, to leave out the models of unused APIs. -->
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-client</artifactId><version>${fabric8.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>io.fabric8</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-client-api</artifactId><version>${fabric8.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>io.fabric8</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-httpclient-jdk</artifactId><version>${fabric8.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>io.fabric8</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-core</artifactId><version>${fabric8.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>io.fabric8</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-common</artifactId><version>${fabric8.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>io.fabric8</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId><version>${jackson.version}</version><scope>provided</scope></dependency>
    <!-- mail. In lib/mail, for the same reason -->
    <dependency><groupId>org.eclipse.angus</groupId><artifactId>angus-mail</artifactId><version>2.0.5</version><scope>provided</scope></dependency>
    <!-- directories of accounts. In lib/ldap, for the same reason -->
    <dependency><groupId>com.unboundid</groupId><artifactId>unboundid-ldapsdk</artifactId><version>7.0.7</version><scope>provided</scope></dependency>
    <!-- Automatic HTTPS, in lib/acme. It uses the Bouncy Castle below. -->
    <dependency><groupId>org.shredzone.acme4j</groupId><artifactId>acme4j-client</artifactId><version>4.0.0</version><scope>provided</scope>
      <exclusions><exclusion><groupId>org.bouncycastle</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- command line -->
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
    <!-- passwords: Argon2id made here, bcrypt read from htpasswd files -->
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>1.86</version></dependency>
    <!-- certificates of the cluster and its nodes -->
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>1.86</version></dependency>
    <!-- the ledger: a file on each node, or a server for all -->
    <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId><version>${sqlite.version}</version></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>42.7.15</version>
      <exclusions><!-- annotations -->
        <exclusion><groupId>org.checkerframework</groupId><artifactId>checker-qual</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- class lists, as spreadsheets save them -->
    <dependency><groupId>de.siegmar</groupId><artifactId>fastcsv</artifactId><version>4.4.0</version></dependency>
    <!-- the archives that publishers upload -->
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId><version>1.28.0</version></dependency>
    <!-- telemetry -->
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId><version>1.17.2</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>2.0.20</version></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>1.6.6</version></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>1.0.1</version></dependency>
  </dependencies>

  <!-- ./carrel uses Maven only for the libraries (ADR 130). The other plugins serve IDEs and a plain `mvn package`. -->
  <build>
    <finalName>carrel</finalName>
    <plugins>
      <!-- the build runs on JDK 25 even when Maven itself runs on an older one -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-toolchains-plugin</artifactId><version>3.3.0</version>
        <executions><execution><goals><goal>select-jdk-toolchain</goal></goals></execution></executions>
        <configuration><version>[25,26)</version></configuration>
      </plugin>
      <!-- Maven keeps the copy of a resource that has moved, and the portal could serve that copy instead of the new file. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version>
        <executions>
          <execution>
            <id>old-resources</id><phase>initialize</phase><goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets><fileset><directory>${project.build.outputDirectory}</directory><excludes><exclude>org/**</exclude></excludes></fileset></filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.3.1</version>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.15.0</version>
        <configuration>
          <release>25</release>
          <fork>true</fork>
          <parameters>true</parameters>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>3.6.1</version>
        <configuration>
          <argLine>@src/test/runner/jvm-options</argLine>
          <excludedGroups>long</excludedGroups>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version>
        <configuration>
          <archive><manifest><mainClass>org.carrel.main.Main</mainClass><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest></archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
        <executions>
          <execution>
            <id>lib</id><phase>process-classes</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope><outputDirectory>${libraries}</outputDirectory>
              <excludeArtifactIds>bcprov-jdk18on,bcpkix-jdk18on,bcutil-jdk18on,sqlite-jdbc</excludeArtifactIds>
            </configuration>
          </execution>
          <!-- beside the class path: see org.carrel.base.file.OptionalLibrary -->
          <execution>
            <id>ec2</id><phase>process-classes</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeGroupIds>software.amazon.awssdk,software.amazon.eventstream</includeGroupIds>
              <outputDirectory>${libraries}/ec2</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>kubernetes</id><phase>process-classes</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeGroupIds>io.fabric8,org.snakeyaml,com.fasterxml.jackson.dataformat</includeGroupIds>
              <outputDirectory>${libraries}/kubernetes</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>mail</id><phase>process-classes</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeGroupIds>org.eclipse.angus,jakarta.mail,jakarta.activation</includeGroupIds>
              <outputDirectory>${libraries}/mail</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>ldap</id><phase>process-classes</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeGroupIds>com.unboundid</includeGroupIds><outputDirectory>${libraries}/ldap</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>oidc</id><phase>process-classes</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeGroupIds>com.nimbusds,net.minidev,com.github.stephenc.jcip,org.ow2.asm</includeGroupIds>
              <outputDirectory>${libraries}/oidc</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>acme</id><phase>process-classes</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeGroupIds>org.shredzone.acme4j,org.bitbucket.b_c</includeGroupIds>
              <outputDirectory>${libraries}/acme</outputDirectory>
            </configuration>
          </execution>
          <execution><id>paths</id><phase>process-classes</phase><goals><goal>properties</goal></goals></execution>
          <execution>
            <id>picocli-sources</id><phase>process-classes</phase><goals><goal>unpack</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version><classifier>sources</classifier></artifactItem>
              </artifactItems>
              <includes>picocli/*.java</includes><outputDirectory>${project.build.directory}/picocli/sources</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId><version>3.2.0</version>
        <executions>
          <!-- The version and commit, for org.carrel.base.ProgramVersion. Without Git or .git the commit is empty. Naming the
               Git directory keeps a source archive from getting the commit of a repository that it was unpacked in. -->
          <execution>
            <id>version</id><phase>generate-resources</phase><goals><goal>run</goal></goals>
            <configuration>
              <target xmlns:unless="ant:unless">
                <exec executable="git" outputproperty="carrel.commit" errorproperty="git.error" resultproperty="git.status" failifexecutionfails="false">
                  <arg value="--git-dir=${project.basedir}/.git"/>
                  <arg line="rev-parse --verify HEAD"/>
                </exec>
                <property name="carrel.commit" value=""/>
                <property name="version.file" value="${project.build.outputDirectory}/carrel-version.properties"/>
                <property name="version.text" value="version=${project.version}${line.separator}commit=${carrel.commit}${line.separator}"/>
                <condition property="version.unchanged">
                  <resourcecontains resource="${version.file}" substring="${version.text}"/>
                </condition>
                <echo unless:set="version.unchanged" file="${version.file}" message="${version.text}"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>repack</id><phase>process-classes</phase><goals><goal>run</goal></goals>
            <configuration>
              <target xmlns:if="ant:if" xmlns:unless="ant:unless">
                <!-- Only a release has fixed times, because Ant needs the real ones to skip a jar that is up to date. -->
                <presetdef if:set="reproducible" name="repack"><jar modificationtime="${project.build.outputTimestamp}"/></presetdef>
                <presetdef unless:set="reproducible" name="repack"><jar/></presetdef>
                <!-- Bouncy Castle without its signatures: checking them slows every start, and the startup cache leaves out signed classes. -->
                <macrodef name="unsigned">
                  <attribute name="name"/>
                  <sequential>
                    <repack destfile="${libraries}/@{name}.jar">
                      <zipfileset src="${org.bouncycastle:@{name}:jar}" excludes="META-INF/MANIFEST.MF,META-INF/*.SF,META-INF/*.DSA,META-INF/*.RSA"/>
                      <manifest><attribute name="Multi-Release" value="true"/></manifest>
                    </repack>
                  </sequential>
                </macrodef>
                <unsigned name="bcprov-jdk18on"/>
                <unsigned name="bcpkix-jdk18on"/>
                <unsigned name="bcutil-jdk18on"/>
                <!-- SQLite for the machines Carrel runs on: its library for all others is ten times as large -->
                <repack destfile="${libraries}/sqlite-jdbc-${sqlite.version}.jar">
                  <zipfileset src="${org.xerial:sqlite-jdbc:jar}" excludes="META-INF/MANIFEST.MF,org/sqlite/native/**"/>
                  <zipfileset src="${org.xerial:sqlite-jdbc:jar}" includes="org/sqlite/native/Linux/x86_64/**,org/sqlite/native/Linux/aarch64/**,org/sqlite/native/Linux/riscv64/**"/>
                </repack>
                <!-- picocli is published for Java 5, whose classes the startup cache leaves out. Compiling it again saves 0.1 s
                     at each start. A Maven without a compiler keeps the published jar. -->
                <available property="compiler" classname="com.sun.tools.javac.Main"/>
                <mkdir dir="${project.build.directory}/picocli/classes"/>
                <javac if:set="compiler" srcdir="${project.build.directory}/picocli/sources" destdir="${project.build.directory}/picocli/classes" release="17" debug="true" debuglevel="lines,source" nowarn="true" includeantruntime="false" encoding="UTF-8"/>
                <repack if:set="compiler" destfile="${libraries}/picocli-${picocli.version}.jar" basedir="${project.build.directory}/picocli/classes"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Lists the libraries and their licenses for src/build/notices. Only `./carrel dist` runs it. -->
      <plugin>
        <groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId><version>2.9.1</version>
        <configuration>
          <projectType>application</projectType>
          <outputFormat>json</outputFormat>
          <includeLicenseText>true</includeLicenseText>
          <!-- Each package adds its own components, so the packages cannot share a serial number. -->
          <includeBomSerialNumber>false</includeBomSerialNumber>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Building the program passes -Dwithout.tests, so that it does not download the tests' large libraries. -->
    <profile>
      <id>tests</id>
      <activation><property><name>!without.tests</name></property></activation>
      <dependencies>
        <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>${junit.version}</version><scope>test</scope></dependency>
        <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><version>${junit.version}</version><scope>test</scope></dependency>
        <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>3.27.7</version><scope>test</scope></dependency>
        <!-- Validates the JSON Schema of the settings, Apache 2.0 -->
        <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><version>1.5.9</version><scope>test</scope></dependency>
        <!-- The fuzzer, Apache 2.0 -->
        <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><version>0.30.0</version><scope>test</scope></dependency>
        <!-- Rserve's own Java client, LGPL 2.1 -->
        <dependency><groupId>org.rosuda.REngine</groupId><artifactId>Rserve</artifactId><version>1.8.1</version><scope>test</scope></dependency>
        <dependency><groupId>com.microsoft.playwright</groupId><artifactId>playwright</artifactId><version>1.62.0</version><scope>test</scope></dependency>
        <!-- only for its axe.min.js, the rules of accessibility -->
        <dependency>
          <groupId>com.deque.html.axe-core</groupId><artifactId>playwright</artifactId><version>4.10.2</version><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>

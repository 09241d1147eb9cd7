<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>chronik.examples</groupId>
  <artifactId>rocksdb-adapter</artifactId>
  <version>1</version>
  <properties>
    <mdep.unpack.includes>*-linux64.so,*-linux-aarch64.so</mdep.unpack.includes>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
      <version>11.8.1</version>
    </dependency>
  </dependencies>
  <build>
    <!-- Unless its native library is unpacked, RocksDB writes a copy of it at each start. -->
    <defaultGoal>dependency:copy-dependencies dependency:unpack-dependencies</defaultGoal>
  </build>
</project>

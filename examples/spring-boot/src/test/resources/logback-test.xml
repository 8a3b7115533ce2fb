<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <!-- NoWarnings reads this stream, and needs the whole name of the logger. -->
    <target>System.err</target>
    <encoder>
      <pattern>%-5level %logger %msg%n</pattern>
    </encoder>
  </appender>
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>

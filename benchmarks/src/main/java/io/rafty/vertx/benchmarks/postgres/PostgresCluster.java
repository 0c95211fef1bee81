package io.rafty.vertx.benchmarks.postgres;

import io.rafty.vertx.benchmarks.contenders.Setup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * A primary and one synchronous standby on the loopback interface. A commit waits until both have synced it, as a
 * command waits for two of three Raft servers.
 */
final class PostgresCluster implements AutoCloseable {

  static final int MAX_CONNECTIONS = 256;

  /** The connections of one measurement may still be closing when the next begins. */
  private static final int SPARE_CONNECTIONS = 100;

  private static final String PRIMARY = "primary";
  private static final String STANDBY = "standby";

  /** The table fits in memory, and no checkpoint falls into a measurement. */
  private static final String SETTINGS = """
    unix_socket_directories = ''
    shared_buffers = 512MB
    max_wal_size = 4GB
    checkpoint_timeout = 1h
    fsync = on
    synchronous_commit = on
    synchronous_standby_names = '*'
    hot_standby = off
    """;

  /** Waits until the standby is synchronous, because a commit would wait forever without it. */
  private static final String AWAIT_STANDBY = """
    set statement_timeout = '60s';
    do $$ begin
      while not exists (select from pg_stat_replication where sync_state = 'sync') loop
        perform pg_sleep(0.05), pg_stat_clear_snapshot();
      end loop;
    end $$;
    """;

  private final Postgres postgres;
  private final List<Integer> ports = Setup.freePorts(2);

  /** The servers are daemons, so they would outlive an interrupted run. */
  private final Thread atExit = new Thread(this::stop);

  PostgresCluster(Postgres postgres) {
    this.postgres = postgres;
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /** Returns when the standby confirms commits. */
  void start() throws IOException {
    postgres.run("initdb", "--username=" + Postgres.USER, "--auth=scram-sha-256",
      "--pwfile=" + postgres.write("password", postgres.password()), PRIMARY);
    Files.writeString(postgres.folder().resolve(PRIMARY).resolve("postgresql.conf"),
      SETTINGS + "listen_addresses = '" + Setup.HOST + "'\nmax_connections = " + (MAX_CONNECTIONS + SPARE_CONNECTIONS),
      StandardOpenOption.APPEND);
    start(PRIMARY, ports.get(0));
    postgres.run("pg_basebackup", "--dbname=" + address(), "--checkpoint=fast", "--write-recovery-conf",
      "--pgdata=" + STANDBY);
    start(STANDBY, ports.get(1));
    execute(AWAIT_STANDBY);
  }

  private void start(String server, int port) throws IOException {
    Path log = postgres.folder().resolve(server + ".log");
    try {
      postgres.run("pg_ctl", "start", "--wait", "--pgdata=" + server, "--log=" + log, "--options=-p " + port);
    } catch (IllegalStateException e) {
      throw Files.exists(log) ? new IllegalStateException(e.getMessage() + "\n" + Files.readString(log), e) : e;
    }
  }

  /** The connection string of the primary. */
  String address() {
    return "host=" + Setup.HOST + " port=" + ports.get(0) + " user=" + Postgres.USER + " dbname=postgres";
  }

  /** Runs statements on the primary, and returns the bare values of their results. */
  String execute(String statements) throws IOException {
    return postgres.run("psql", "--no-psqlrc", "--quiet", "--no-align", "--tuples-only", "--set=ON_ERROR_STOP=1",
      "--file=" + postgres.write("statements.sql", statements), address());
  }

  private void stop() {
    try (postgres) {
      try {
        stop(STANDBY);
      } finally {
        stop(PRIMARY);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void stop(String server) {
    if (Files.exists(postgres.folder().resolve(server).resolve("postmaster.pid"))) {
      postgres.run("pg_ctl", "stop", "--wait", "--mode=immediate", "--pgdata=" + server);
    }
  }

  /** Stops the servers, and deletes their folder. */
  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(atExit);
    } catch (IllegalStateException shuttingDown) {
      // the shutdown hook is already stopping the servers
      return;
    }
    stop();
  }
}

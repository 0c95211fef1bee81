package io.rafty.vertx.log;

import io.rafty.vertx.log.segments.HardStateFile;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;

/** Records each step that changes a disk, can fail at any step, and runs work aside only when the test says so. */
final class SteppedDisk extends ForwardingDisk {

  /** Called before each step. */
  interface Hook {
    void before(String step) throws IOException;
  }

  final List<String> steps = new ArrayList<>();
  volatile Hook hook = step -> { };
  int openFiles;

  private final Queue<Runnable> aside = new ArrayDeque<>();

  SteppedDisk(Disk disk) {
    super(disk);
  }

  private void step(String step) throws IOException {
    hook.before(step);
    steps.add(step);
  }

  @Override
  public <T> Future<T> submitAside(Callable<T> work) {
    Promise<T> done = Promise.promise();
    aside.add(() -> submit(work).onComplete(done));
    return done.future();
  }

  void runAside() {
    while (!aside.isEmpty()) {
      aside.remove().run();
    }
  }

  @Override
  public DiskFile open(String name) throws IOException {
    step("open");
    openFiles++;
    return new SteppedFile(super.open(name), HardStateFile.NAMES.contains(name) ? "hard state" : "segment");
  }

  @Override
  public void delete(String name) throws IOException {
    step("delete");
    super.delete(name);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    step("rename");
    super.rename(from, to);
  }

  @Override
  public void syncFolder() throws IOException {
    step("sync folder");
    super.syncFolder();
  }

  @Override
  public void forceBoth(DiskFile one, DiskFile other) throws IOException {
    step("sync " + ((SteppedFile) one).kind + " and " + ((SteppedFile) other).kind);
    ((SteppedFile) one).file.force();
    hook.before("second sync");
    ((SteppedFile) other).file.force();
  }

  private final class SteppedFile extends ForwardingFile {

    private final DiskFile file;
    private final String kind;

    SteppedFile(DiskFile file, String kind) {
      super(file);
      this.file = file;
      this.kind = kind;
    }

    @Override
    public void write(long position, ByteBuffer from) throws IOException {
      step(position == 0 && kind.equals("segment") ? "write header" : "write " + kind);
      super.write(position, from);
    }

    @Override
    public void force() throws IOException {
      step("sync " + kind);
      super.force();
    }

    @Override
    public void close() throws IOException {
      openFiles--;
      super.close();
    }
  }
}

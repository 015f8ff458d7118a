package dev.stator.chaos.fault.disk;

import dev.stator.chaos.shell.Shell;
import java.io.IOException;
import java.nio.file.Path;

/** A tmpfs. It needs no root, but keeps writes that were never fsynced. */
public record MemoryDisk(Path root) implements Disk {
  public static MemoryDisk create(Path root, long bytes) throws IOException {
    Shell.run("mount", "-t", "tmpfs", "-o", "size=" + bytes, "stator-chaos", root.toString());
    return new MemoryDisk(root);
  }

  @Override
  public void unmount() throws IOException {
    Shell.run("umount", "--lazy", root.toString());
  }
}

package dev.stator.chaos.fault.disk;

import dev.stator.chaos.shell.Shell;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * An ext4 image on a loop device. The image holds only what the file system has written to the
 * device, so a copy of it is the disk after a power cut.
 *
 * <p>{@code mount -o loop} makes the kernel detach the device when the mount or its namespace ends,
 * even if this process is killed.
 */
public record Ext4Disk(Path root, Path image) implements Disk {
  /** Turns off the periodic journal commit and the flush on rename, which hide missing fsyncs. */
  private static final String MOUNT_OPTIONS = "loop,noatime,discard,commit=3600,noauto_da_alloc";

  private static final int COPY_ATTEMPTS_MAX = 100;

  // The fields of a block device's stat file.
  private static final int WRITES = 4;
  private static final int IN_FLIGHT = 8;
  private static final int DISCARDS = 11;

  /** Returns why this machine cannot mount an image, or empty if it can. */
  public static String unable(Path scratch) throws IOException {
    var root = Files.createTempDirectory(scratch, "probe");
    try {
      create(root, Path.of(root + ".img"), 16 << 20).unmount();
      return "";
    } catch (IOException e) {
      return "it needs root, loop devices and e2fsprogs: " + e.getMessage();
    }
  }

  public static Ext4Disk create(Path root, Path image, long bytes) throws IOException {
    try (var file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(bytes);
    }
    Shell.run(
        "mkfs.ext4", "-q", "-b4096", "-m0", "-Jsize=4", "-Elazy_itable_init=0", image.toString());
    var disk = new Ext4Disk(root, image);
    disk.mount();
    return disk;
  }

  /** Discards everything that has not reached the device. No process may be using the disk. */
  public void cutPower() throws IOException {
    var copy = Path.of(image + ".copy");
    copyImage(copy);
    unmount();
    Files.move(copy, image, StandardCopyOption.REPLACE_EXISTING);
    mount();
  }

  /** The kernel can write pages back at any time, so a copy counts only if the device was idle. */
  private void copyImage(Path copy) throws IOException {
    var device = Path.of(Files.getFileStore(root).name()).getFileName();
    var counters = Path.of("/sys/block/" + device + "/stat");
    for (int attempt = 0; attempt < COPY_ATTEMPTS_MAX; attempt++) {
      long before = completedChanges(counters);
      Shell.run("cp", "--sparse=always", image.toString(), copy.toString());
      if (before >= 0 && completedChanges(counters) == before) {
        return;
      }
    }
    throw new IOException(device + " is still being written; stop the processes that use " + root);
  }

  /** Returns the number of completed writes and discards, or -1 while a request is in flight. */
  private static long completedChanges(Path counters) throws IOException {
    var fields = Files.readString(counters).strip().split(" +", -1);
    return fields[IN_FLIGHT].equals("0")
        ? Long.parseLong(fields[WRITES]) + Long.parseLong(fields[DISCARDS])
        : -1;
  }

  private void mount() throws IOException {
    Shell.run("mount", "-t", "ext4", "-o", MOUNT_OPTIONS, image.toString(), root.toString());
  }

  @Override
  public void unmount() throws IOException {
    Shell.run("umount", "--lazy", root.toString());
  }
}

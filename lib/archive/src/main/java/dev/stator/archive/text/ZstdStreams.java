package dev.stator.archive.text;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdIOException;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import dev.stator.archive.file.ZstdLibrary;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** Streams in the zstd format. A client command loads the native library on first use. */
final class ZstdStreams {
  private ZstdStreams() {}

  static OutputStream compress(OutputStream out) throws IOException {
    ZstdLibrary.load();
    return new ZstdOutputStreamNoFinalizer(out).setChecksum(true);
  }

  /** Reads all frames, and rejects a frame whose window exceeds 2^windowLogMax bytes. */
  static InputStream decompress(InputStream in, int windowLogMax) throws IOException {
    ZstdLibrary.load();
    return new ZstdInputStreamNoFinalizer(in) {
      @Override
      public synchronized int read(byte[] buffer, int offset, int length) throws IOException {
        try {
          return super.read(buffer, offset, length);
        } catch (ZstdIOException e) {
          throw new MalformedFileException(
              Math.abs(e.getErrorCode()) == Zstd.errFrameParameterWindowTooLarge()
                  ? "The zstd data needs a window of more than %d MiB. Compress it again without --long or --ultra"
                      .formatted(1 << (windowLogMax - 20))
                  : "The zstd data is damaged or truncated: " + e.getMessage());
        }
      }
    }.setLongMax(windowLogMax);
  }
}

package dev.stator.chaos.scale;

import com.google.protobuf.ByteString;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** Sends messages that are already encoded. */
enum EncodedMessages implements MethodDescriptor.Marshaller<ByteString> {
  INSTANCE;

  private static final class Content extends ByteArrayInputStream implements KnownLength {
    Content(byte[] bytes) {
      super(bytes);
    }
  }

  @Override
  public InputStream stream(ByteString message) {
    return new Content(message.toByteArray());
  }

  @Override
  public ByteString parse(InputStream in) {
    try {
      return ByteString.readFrom(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

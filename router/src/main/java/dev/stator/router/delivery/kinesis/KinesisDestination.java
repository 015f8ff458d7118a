package dev.stator.router.delivery.kinesis;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.model.cluster.TableRecord;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The Kinesis destination of a table, stored as a cluster property.
 *
 * @param id differs each time that a destination is enabled
 * @param feedVersion the version at which the feed consumer was registered; 0 while it is not
 * @param notice why enabling failed, or which changes were not delivered; otherwise empty
 * @param deliveryError why delivery is delayed, or null
 */
public record KinesisDestination(
    String id,
    String streamArn,
    Status status,
    Precision precision,
    long feedVersion,
    String notice,
    @Nullable String deliveryError) {
  private static final String KEY_SUFFIX = "kinesis";
  private static final int DESCRIPTION_CHARS_MAX = 500;
  private static final String DELIVERY_ERROR = "Delivery is delayed. Last error: ";

  /** DynamoDB's statuses. UPDATING is never stored, because an update takes effect at once. */
  public enum Status {
    ENABLING,
    ACTIVE,
    DISABLING,
    DISABLED,
    ENABLE_FAILED;

    /** Returns whether routers have work for a destination with this status. */
    public boolean isInUse() {
      return this != DISABLED && this != ENABLE_FAILED;
    }
  }

  /** The unit of ApproximateCreationDateTime. */
  public enum Precision {
    MILLISECOND,
    MICROSECOND
  }

  public static KinesisDestination enabling(String streamArn, Precision precision) {
    return new KinesisDestination(
        UUID.randomUUID().toString(), streamArn, Status.ENABLING, precision, 0, "", null);
  }

  /** Returns null if the table never had a destination. */
  public static @Nullable KinesisDestination of(ClusterImage image, TableRecord table) {
    var text = image.properties().get(key(table));
    return text == null ? null : decode(text);
  }

  /** Returns the tables that have, or have had, a destination. */
  static List<TableRecord> tables(ClusterImage image) {
    return image.propertySet().tableKeys(PropertyFamily.TABLE_OPTIONS).stream()
        .filter(key -> key.endsWith(KEY_SUFFIX))
        .flatMap(key ->
            Stream.ofNullable(ClusterProperties.tableOf(image, key))
                .filter(table -> key.equals(key(table))))
        .toList();
  }

  /** Returns the change that stores this destination, if the table still has {@code before}. */
  public PropertyChange replacing(@Nullable KinesisDestination before, TableRecord table) {
    return PropertyChange.replace(key(table), before == null ? null : before.encode(), encode());
  }

  public KinesisDestination withStatus(Status other) {
    return new KinesisDestination(
        id, streamArn, other, precision, feedVersion, notice, deliveryError);
  }

  public KinesisDestination withPrecision(Precision other) {
    return new KinesisDestination(id, streamArn, status, other, feedVersion, notice, deliveryError);
  }

  KinesisDestination withFeedVersion(long other) {
    return new KinesisDestination(id, streamArn, status, precision, other, notice, deliveryError);
  }

  KinesisDestination withDescription(String text) {
    return new KinesisDestination(
        id, streamArn, status, precision, feedVersion, shortened(text), null);
  }

  /** Returns the DestinationStatusDescription, which is also the stored form of both texts. */
  public String description() {
    return deliveryError == null ? notice : (notice + " " + DELIVERY_ERROR + deliveryError).strip();
  }

  boolean hasDeliveryError() {
    return deliveryError != null;
  }

  KinesisDestination withDeliveryError(String error) {
    return new KinesisDestination(
        id, streamArn, status, precision, feedVersion, notice, shortened(error).strip());
  }

  KinesisDestination withoutDeliveryError() {
    return new KinesisDestination(id, streamArn, status, precision, feedVersion, notice, null);
  }

  private static String shortened(String text) {
    return text.codePoints()
        .limit(DESCRIPTION_CHARS_MAX)
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }

  /** Returns the name of the feed consumer. A late removal cannot affect a newer destination. */
  String consumer() {
    return "kinesis-" + id;
  }

  private static String key(TableRecord table) {
    return ClusterProperties.tableKey(table, KEY_SUFFIX);
  }

  /** A cluster restore also reads and writes these fields. */
  private String encode() {
    return String.join(
        " ",
        id,
        streamArn,
        status.name(),
        precision.name(),
        Long.toString(feedVersion),
        description());
  }

  private static KinesisDestination decode(String text) {
    var fields = text.split(" ", 6);
    int error = fields[5].indexOf(DELIVERY_ERROR);
    return new KinesisDestination(
        fields[0],
        fields[1],
        Status.valueOf(fields[2]),
        Precision.valueOf(fields[3]),
        Long.parseLong(fields[4]),
        error < 0 ? fields[5] : fields[5].substring(0, error).strip(),
        error < 0 ? null : fields[5].substring(error + DELIVERY_ERROR.length()));
  }
}

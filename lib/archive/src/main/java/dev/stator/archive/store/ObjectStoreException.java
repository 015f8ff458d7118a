package dev.stator.archive.store;

import java.io.IOException;

/** A failure that a retry does not cure. The message is for the user and contains no secret. */
public class ObjectStoreException extends IOException {
  public static final String NOT_CONFIGURED = "ObjectStoreNotConfigured";
  public static final String NOT_SHARED = "ObjectStoreNotShared";
  public static final String ACCESS_DENIED = "S3AccessDenied";
  public static final String NO_SUCH_BUCKET = "S3NoSuchBucket";
  public static final String NO_SUCH_KEY = "S3NoSuchKey";
  public static final String INVALID_NAME = "S3InvalidName";
  public static final String INVALID_REQUEST = "S3InvalidRequest";
  public static final String TOO_LARGE = "S3ObjectTooLarge";
  public static final String CORRUPT = "CorruptObject";
  public static final String NEWER_FORMAT = "UnsupportedFormat";
  public static final String KEY_UNAVAILABLE = "EncryptionKeyUnavailable";
  public static final String NOT_AUTHENTICATED = "BackupNotAuthenticated";

  private static final long serialVersionUID = 1;

  private final String code;

  public ObjectStoreException(String code, String message) {
    super(message);
    this.code = code;
  }

  /** Returns the failure code for a job. */
  public String code() {
    return code;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}

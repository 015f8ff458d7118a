package dev.stator.deploy.local;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Names the {@link InternalCalls} that a test covers. It fails unless each has lost a reply. */
@Retention(RetentionPolicy.RUNTIME)
@interface LosesReplies {
  String[] value();
}

package dev.stator.client.data.migrate;

import dev.stator.client.CommandFailure;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;

/** The credentials of an AWS profile that an option names. */
final class ProfileCredentials {
  private ProfileCredentials() {}

  static AwsCredentialsProvider of(String name, String option) {
    var provider = ProfileCredentialsProvider.create(name);
    return () -> {
      try {
        return provider.resolveCredentials();
      } catch (RuntimeException e) {
        // The SDK's message can quote a line of a credentials file.
        throw new CommandFailure(
            "The AWS profile " + name + " has no usable credentials.",
            "Check " + option + ". For single sign-on, use a profile with credential_process.");
      }
    };
  }
}

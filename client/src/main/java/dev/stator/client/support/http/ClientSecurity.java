package dev.stator.client.support.http;

import dev.stator.client.CommandFailure;
import dev.stator.client.HostPort;
import dev.stator.client.NamespaceVariable;
import dev.stator.client.PathArgument;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.SecurityFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.utils.Lazy;

/**
 * The credentials and trusted authorities of a command. Files are read on first use, so a command
 * for an open cluster needs no AWS configuration. Thread-safe.
 */
public final class ClientSecurity {
  private static final String REMEDY =
      "Set AWS_PROFILE or AWS_ACCESS_KEY_ID, or give --security-dir with the output of 'stator init'.";

  private final @Nullable Path directory;
  private final Lazy<AwsCredentialsProvider> provider;
  private final Lazy<TrustedAuthorities> authorities;

  private ClientSecurity(
      @Nullable Path directory,
      Supplier<AwsCredentialsProvider> provider,
      Supplier<List<Path>> bundles) {
    this.directory = directory;
    this.provider = new Lazy<>(provider);
    this.authorities = new Lazy<>(() -> TrustedAuthorities.of(bundles.get()));
  }

  /**
   * Uses the standard AWS credential chain and CA bundle. A security directory adds its CA, and its
   * administrator takes the place of instance metadata at the end of the chain.
   */
  public static ClientSecurity of(@Nullable Path directory) {
    return new ClientSecurity(directory, () -> chain(directory), () -> bundles(directory));
  }

  /** Like {@link #of}, but takes the credentials only from the named AWS profile. */
  public static ClientSecurity ofProfile(String profile, @Nullable Path directory) {
    return new ClientSecurity(
        directory, () -> ProfileCredentialsProvider.create(profile), () -> bundles(directory));
  }

  private static List<Path> bundles(@Nullable Path directory) {
    return Stream.concat(
            configuredBundle().stream(), Stream.ofNullable(directory).map(ClientSecurity::bundleIn))
        .toList();
  }

  /** Uses only the administrator and the CA of a security directory, whatever the environment. */
  public static ClientSecurity administrator(Path directory) {
    return new ClientSecurity(
        directory, () -> administratorIn(directory), () -> List.of(bundleIn(directory)));
  }

  private static AwsCredentialsProvider chain(@Nullable Path directory) {
    if (directory == null || !Files.exists(adminFile(directory, SecurityFiles.CREDENTIALS))) {
      return DefaultCredentialsProvider.builder().build();
    }
    // A profile that is named but broken must be an error, not a way to the administrator.
    boolean named = ProfileFileSystemSetting.AWS_PROFILE.getNonDefaultStringValue().isPresent();
    return AwsCredentialsProviderChain.of(
        SystemPropertyCredentialsProvider.create(),
        EnvironmentVariableCredentialsProvider.create(),
        WebIdentityTokenFileCredentialsProvider.create(),
        ProfileCredentialsProvider.create(),
        ContainerCredentialsProvider.builder().build(),
        named ? ProfileCredentialsProvider.create() : administratorIn(directory));
  }

  private static AwsCredentialsProvider administratorIn(Path directory) {
    var file = adminFile(directory, SecurityFiles.CREDENTIALS);
    return ProfileCredentialsProvider.builder()
        .profileName("default")
        .profileFile(ProfileFile.builder().type(ProfileFile.Type.CREDENTIALS).content(file).build())
        .build();
  }

  private static Optional<Path> configuredBundle() {
    return Optional.ofNullable(System.getenv("AWS_CA_BUNDLE"))
        .filter(path -> !path.isBlank())
        .or(() ->
            ProfileFile.defaultProfileFile()
                .profile(ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow())
                .flatMap(profile -> profile.property("ca_bundle")))
        .map(PathArgument::parse);
  }

  private static Path bundleIn(Path directory) {
    return adminFile(directory, SecurityFiles.CA_CERTIFICATE);
  }

  private static Path adminFile(Path directory, String name) {
    return SecurityFiles.directoryOf(directory, ProcessRole.ADMIN).resolve(name);
  }

  /** Returns the security directory, or null if none is known. */
  public @Nullable Path directory() {
    return directory;
  }

  /** Whether requests to this endpoint need a real signature. Open routers accept any. */
  public boolean signs(HostPort endpoint) {
    return endpoint.tls() || directory != null;
  }

  /** Returns the credentials for an SDK client of this endpoint. */
  public AwsCredentialsProvider providerFor(HostPort endpoint) {
    return signs(endpoint)
        ? this::credentials
        : StaticCredentialsProvider.create(
            AwsBasicCredentials.create(NamespaceVariable.accessKey(), "stator"));
  }

  /** Resolves the credentials, or throws a {@link CommandFailure}. */
  public AwsCredentials credentials() {
    try {
      return provider.getValue().resolveCredentials();
    } catch (RuntimeException e) {
      // The SDK's message lists every provider, and can quote a line of a credentials file.
      throw new CommandFailure("No usable AWS credentials were found.", REMEDY);
    }
  }

  public TrustedAuthorities authorities() {
    return authorities.getValue();
  }
}

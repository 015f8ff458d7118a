package dev.stator.api.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Soak;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code stator region copy-identities} between regions with their own CAs and master keys. */
@Soak
class CopyIdentitiesTest {
  @TempDir Path folder;

  @Test
  void anApplicationKeepsItsCredentialsInTheOtherRegion() throws IOException {
    try (var us = start("us-east-1");
        var eu = start("eu-west-1")) {
      iam(us, "create-user --user-name app");
      iam(
          us,
          "attach-user-policy --user-name app --policy-arn arn:aws:iam::aws:policy/AmazonDynamoDBFullAccess");
      String[] key =
          iam(
                  us,
                  "create-access-key --user-name app --output text --query AccessKey.[AccessKeyId,SecretAccessKey]")
              .strip()
              .split("\\s+");
      TestClient.expect(region(us, eu, "copy-identities"), 2, "is not paired");
      TestClient.expect(region(us, eu, "add"), 0);

      TestClient.expect(
          region(us, eu, "copy-identities", "--dry-run"), 0, "create user/app", "Dry run");
      assertFalse(listsTables(eu, key));
      String output = TestClient.expect(region(us, eu, "copy-identities"), 0, "adds key " + key[0]);
      assertTrue(listsTables(eu, key));

      iam(eu, "update-access-key --user-name app --status Inactive --access-key-id " + key[0]);
      TestClient.expect(region(us, eu, "copy-identities"), 1, "CONFLICT", "activates key");
      TestClient.expect(region(us, eu, "copy-identities", "--overwrite"), 0, "1 changed");
      iam(us, "delete-access-key --user-name app --access-key-id " + key[0]);
      TestClient.expect(region(us, eu, "copy-identities"), 0, "deletes key " + key[0]);
      assertFalse(listsTables(eu, key));

      Await.until(
          "both regions have audited the copy",
          () ->
              written(us, "us-east-1").contains("\"operation\":\"ExportIdentities\"")
                  && written(eu, "eu-west-1").contains("1, CREATE user/app"));
      assertFalse((output + written(us, "us-east-1") + written(eu, "eu-west-1")).contains(key[1]));
    }
  }

  private LocalStator start(String region) throws IOException {
    return LocalStator.start(
        TestProcess.stator(
            "local",
            "--secure",
            "--port=0",
            "--region-port=" + TestPorts.reserve(),
            "--region=" + region,
            "--data=" + folder.resolve(region)));
  }

  private static ProcessBuilder region(LocalStator from, LocalStator to, String... arguments) {
    var all = new ArrayList<>(List.of("region"));
    all.addAll(List.of(arguments));
    all.addAll(
        List.of(
            "--endpoint=" + from.endpoint(),
            "--security-dir=" + from.securityDirectory(),
            "--peer=" + to.endpoint(),
            "--peer-security-dir=" + to.securityDirectory()));
    return from.asAdministrator(TestProcess.stator(all.toArray(String[]::new)));
  }

  private static ProcessBuilder aws(LocalStator region, String arguments) {
    var command = new ArrayList<>(List.of(Prerequisites.program("aws").toString()));
    command.addAll(List.of(arguments.split(" ")));
    command.addAll(
        List.of("--endpoint-url", region.endpoint().toString(), "--region", "us-east-1"));
    var builder = region.asAdministrator(TestProcess.command(command));
    builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
    return builder;
  }

  private static String iam(LocalStator region, String arguments) {
    var result = TestProcess.run(aws(region, "iam " + arguments));
    assertEquals(0, result.exitCode(), result.output());
    return result.output();
  }

  private static boolean listsTables(LocalStator region, String[] key) {
    var command = aws(region, "dynamodb list-tables");
    command.environment().put("AWS_ACCESS_KEY_ID", key[0]);
    command.environment().put("AWS_SECRET_ACCESS_KEY", key[1]);
    var result = TestProcess.run(command);
    assertTrue(
        result.exitCode() == 0 || result.output().contains("UnrecognizedClient"), result.output());
    return result.exitCode() == 0;
  }

  /** Returns a region's output and the content of its files. */
  private String written(LocalStator region, String name) throws IOException {
    var text = new StringBuilder(region.process().output());
    try (var files = Files.walk(folder.resolve(name))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        text.append(
            new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).replace("\0", ""));
      }
    } catch (NoSuchFileException | UncheckedIOException renamed) {
      return written(region, name);
    }
    return text.toString();
  }
}

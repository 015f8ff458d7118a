package dev.stator.control.data.clusterrestore;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.archive.file.ArchiveKey;
import dev.stator.control.data.clusterbackup.SavedProperties;
import dev.stator.control.data.datajob.FakeLeader;
import dev.stator.model.encryption.CustomerKey;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeyAccess;
import dev.stator.model.encryption.KeyRing;
import dev.stator.model.encryption.KeySource;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyCheckTest {
  @Test
  void anOpenClusterOpensNoKeyFileThatABackupNames(@TempDir Path directory) {
    var source = new KeySource.Local(directory.resolve("secret").toString());
    var key = new CustomerKey("payments", source, KeyAccess.ACCESSIBLE, 0, "", KeyRing.EMPTY);
    var metadata = SavedProperties.of(EncryptionState.CUSTOMER_PREFIX + key.name(), key.encode());
    var check = new KeyCheck(new FakeLeader().services(directory), metadata);
    String problem = check.problem(new ArchiveKey(ArchiveKey.Wrapper.CUSTOMER, key.name(), "x"));
    assertTrue(problem.contains("This cluster is not secure"), problem);
  }
}

package dev.stator.chaos.fault.mistake;

import dev.stator.chaos.fault.Launch;
import dev.stator.chaos.fault.MemberSpec;
import dev.stator.chaos.fault.NetnsDriver;
import dev.stator.chaos.fault.Program;
import dev.stator.chaos.fault.Topology;
import dev.stator.chaos.shell.Shell;
import dev.stator.runtime.pki.IssueOptions;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.SecurityFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Prepares the files and arguments with which the targets of one mistake start. */
final class MistakePlanner {
  private static final String SECURITY_DIR = "--security-dir";
  private static final int ADDRESS_SHIFT = 100;

  private final NetnsDriver driver;
  private final Topology topology;
  private final Mistake mistake;
  private final Path scratch;

  /**
   * @param scratch an empty directory, which the caller deletes
   */
  MistakePlanner(NetnsDriver driver, Topology topology, Mistake mistake, Path scratch) {
    this.driver = driver;
    this.topology = topology;
    this.mistake = mistake;
    this.scratch = scratch;
  }

  /** A mistake that needs a snapshot must be planned while the cluster runs. */
  List<Launch> plan() throws IOException {
    var launches = new ArrayList<Launch>();
    for (var target : mistake.targets(topology)) {
      launches.add(plan(target));
    }
    return launches;
  }

  private Launch plan(String target) throws IOException {
    var member = configured(target);
    var usual = new Launch(member, driver.program(), driver.disk(target), /* readOnly= */ false);
    String source = mistake.source(target, topology);
    return switch (mistake.kind()) {
      case EMPTY_DIRECTORY -> usual.withDisk(emptyDisk(target));
      case SWAPPED_DIRECTORY -> usual.withDisk(driver.disk(source));
      case READ_ONLY_DIRECTORY -> usual.withReadOnlyDisk();
      case COPIED_DIRECTORY ->
          source.equals(target) ? usual : usual.withDisk(snapshot(source, target));
      case OLD_COPY -> usual.withDisk(snapshot(target, target));
      case COPIED_CONFIG -> usual.withMember(copiedConfig(source, member));
      case COPIED_CONFIG_EMPTY ->
          usual.withMember(copiedConfig(source, member)).withDisk(emptyDisk(target));
      case CHANGED_ADDRESS -> usual.withMember(withChangedAddresses(member));
      case CHANGED_ZONE -> usual.withMember(member.with("--az", nextZone(member)));
      case CHANGED_REGION ->
          isOnlyMember(member) ? usual : usual.withMember(member.with("--region", "eu-west-1"));
      case WRONG_KEYS -> usual.withMember(member.with(SECURITY_DIR, otherKeys().toString()));
      case WRONG_MASTER_KEY ->
          usual.withMember(member.with(SECURITY_DIR, keysWithOtherMasterKey().toString()));
      case NO_KEYS -> usual.withMember(withoutKeys(member));
      case PREVIOUS_BINARY ->
          usual.withProgram(Program.lastRelease()).withMember(forLastRelease(member));
    };
  }

  /** As in the VM guide, the member listens on all addresses, so a wrong host still starts. */
  private MemberSpec configured(String name) {
    return topology.members(driver::data).stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow()
        .with("--bind", "0.0.0.0");
  }

  private boolean isOnlyMember(MemberSpec member) {
    return !topology.combined() && topology.controlPlaneNames().contains(member.name());
  }

  private Path emptyDisk(String target) throws IOException {
    return Files.createDirectory(scratch.resolve(target));
  }

  /** The source is paused, so that the copy shows one instant. */
  private Path snapshot(String source, String target) throws IOException {
    var copy = scratch.resolve(target);
    driver.pause(source);
    try {
      Shell.run("cp", "-aT", driver.disk(source).toString(), copy.toString());
    } finally {
      driver.resume(source);
    }
    return copy;
  }

  /** Real machines all have the same data path, so that setting is not copied. */
  private MemberSpec copiedConfig(String source, MemberSpec target) {
    return new MemberSpec(target.name(), target.address(), configured(source).arguments())
        .with("--data", driver.data(target.name()));
  }

  /** Changes the address of every target, wherever the member's settings mention it. */
  private MemberSpec withChangedAddresses(MemberSpec member) {
    var arguments = new ArrayList<>(member.arguments());
    for (var target : mistake.targets(topology)) {
      String address = configured(target).address();
      arguments.replaceAll(each -> each.replace(address, shifted(address)));
    }
    return new MemberSpec(member.name(), shifted(member.address()), arguments);
  }

  private static String shifted(String address) {
    int last = address.lastIndexOf('.') + 1;
    return address.substring(0, last) + (Integer.parseInt(address.substring(last)) + ADDRESS_SHIFT);
  }

  /** Returns a zone that exists, so that two replicas of a partition could end up in it. */
  private String nextZone(MemberSpec member) {
    return topology.zone(Integer.parseInt(member.name().substring(1)) + 1);
  }

  private static MemberSpec withoutKeys(MemberSpec member) {
    return member.without(SECURITY_DIR).with(List.of("--insecure"));
  }

  /** In 0.5.0, a member and a storage node have no --insecure, and need none. */
  private MemberSpec forLastRelease(MemberSpec member) {
    var arguments = new ArrayList<>(member.arguments());
    if (!topology.combined() && !topology.routerNames().contains(member.name())) {
      arguments.remove("--insecure");
    }
    return new MemberSpec(member.name(), member.address(), arguments);
  }

  private Path otherKeys() throws IOException {
    var keys = scratch.resolve("other-keys");
    if (!Files.exists(keys)) {
      var hosts = Topology.routerAddresses(topology.routers(), topology.combined());
      var _ = SecurityDirectory.create(keys, IssueOptions.DEFAULTS.withHosts(hosts), null);
    }
    return keys;
  }

  private Path keysWithOtherMasterKey() throws IOException {
    var keys = scratch.resolve("mixed-keys");
    if (!Files.exists(keys)) {
      var own = Objects.requireNonNull(topology.securityDirectory());
      Shell.run("cp", "-aT", own.toString(), keys.toString());
      for (var role : ProcessRole.values()) {
        if (role.isServer()) {
          var file = Path.of(role.id(), SecurityFiles.MASTER_KEY);
          Files.copy(
              otherKeys().resolve(file),
              keys.resolve(file),
              StandardCopyOption.REPLACE_EXISTING,
              StandardCopyOption.COPY_ATTRIBUTES);
        }
      }
    }
    return keys;
  }
}

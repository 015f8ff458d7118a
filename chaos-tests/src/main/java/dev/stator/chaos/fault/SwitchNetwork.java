package dev.stator.chaos.fault;

import dev.stator.chaos.shell.NativeCode;
import dev.stator.chaos.shell.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Network namespaces joined by a bridge that stands in a namespace of its own. Cuts are pairs of
 * bridge ports in one nft set: they take effect at once, for open connections too, and nothing
 * within a member can see them. This process is the client: its own namespace (see {@link
 * NamespaceSandbox}) is a port like the others.
 */
final class SwitchNetwork {
  private static final String SWITCH = "sw";
  private static final String DEVICE = "eth0";
  private static final String DELAY_DEVICE = "delay0";
  private static final String RULES =
      """
      table bridge chaos {
        set cut { type ifname . ifname; }
        chain lossy { type filter hook forward priority 1; }
        chain passing {
          type filter hook forward priority 0;
          iifname . oifname @cut drop;
        }
      }
      """;

  private final Set<String> members = new TreeSet<>();
  private final Set<String> slow = new TreeSet<>();

  SwitchNetwork() throws IOException {
    Shell.run("ip", "netns", "add", SWITCH);
    Shell.run("ip", "-n", SWITCH, "link", "add", "br0", "type", "bridge");
    Shell.run("ip", "-n", SWITCH, "link", "set", "br0", "up");
    Shell.run(inSwitch("nft", "-f", "-"), RULES);
    Shell.run(
        "ip",
        "link",
        "add",
        DEVICE,
        "type",
        "veth",
        "peer",
        "name",
        port(FaultInjector.CLIENT),
        "netns",
        SWITCH);
    plug(FaultInjector.CLIENT);
    Shell.run("ip", "addr", "add", Topology.CLIENT_ADDRESS + "/24", "dev", DEVICE);
    Shell.run("ip", "link", "set", DEVICE, "up");
  }

  void add(String member, String address) throws IOException {
    Shell.run("ip", "netns", "add", member);
    Shell.run("ip", "-n", member, "link", "set", "lo", "up");
    Shell.run(
        "ip",
        "link",
        "add",
        DEVICE,
        "netns",
        member,
        "type",
        "veth",
        "peer",
        "name",
        port(member),
        "netns",
        SWITCH);
    plug(member);
    Shell.run("ip", "-n", member, "addr", "add", address + "/24", "dev", DEVICE);
    Shell.run("ip", "-n", member, "link", "set", DEVICE, "up");
  }

  /** Gives a member a further address, unless it has that address. */
  void addAddress(String member, String address) throws IOException {
    Shell.run("ip", "-n", member, "addr", "replace", address + "/24", "dev", DEVICE);
  }

  /**
   * The command that runs {@code command} as {@code member} in the network; its process id is the
   * command's own.
   */
  static List<String> as(String member, List<String> command) {
    // `ip netns exec` would copy the mounts, and keep the other members' old disks attached.
    var whole = new ArrayList<>(List.of("nsenter", "--net=/run/netns/" + member));
    whole.addAll(command);
    return whole;
  }

  Set<String> others(String member) {
    var others = new TreeSet<>(members);
    others.remove(member);
    return others;
  }

  void cut(Set<String> from, Set<String> to) throws IOException {
    var pairs = new ArrayList<String>();
    for (var sender : from) {
      for (var receiver : to) {
        pairs.add("\"" + port(sender) + "\" . \"" + port(receiver) + "\"");
      }
    }
    Shell.run(
        inSwitch("nft", "add element bridge chaos cut { " + String.join(", ", pairs) + " }"), "");
  }

  void limit(String member, int kilobitsPerSecond) throws IOException {
    slow.add(member);
    Shell.run(
        "tc",
        "-n",
        member,
        "qdisc",
        "replace",
        "dev",
        DEVICE,
        "root",
        "tbf",
        "rate",
        kilobitsPerSecond + "kbit",
        "burst",
        "16kb",
        "latency",
        "2s");
  }

  void lose(String member, int percent) throws IOException {
    var rule = "iifname \"%s\" numgen random mod 100 < %d drop".formatted(port(member), percent);
    Shell.run(inSwitch("nft", "add rule bridge chaos lossy " + rule), "");
  }

  /**
   * Routes the packets through {@code packet_delay.c}, which ends with the sandbox. Cuts still
   * apply.
   */
  void delay(MemberSpec sender, List<MemberSpec> receivers, Duration delay) throws IOException {
    var program = NamespaceSandbox.SCRATCH.resolve("packet_delay");
    if (!Files.exists(program)) {
      NativeCode.compile(SwitchNetwork.class, List.of("packet_delay.c"), program);
    }
    var command =
        List.of(program.toString(), DELAY_DEVICE, DEVICE, Long.toString(delay.toMillis()));
    var process = new ProcessBuilder(as(sender.name(), command)).redirectErrorStream(true).start();
    String line = process.inputReader().readLine();
    if (!"ready".equals(line)) {
      throw new IOException("cannot delay packets: " + line);
    }
    // Replies arrive on another device than the route names, so reverse path filtering must be
    // loose.
    var script =
        new ArrayList<>(
            List.of(
                "echo 2 > /proc/sys/net/ipv4/conf/all/rp_filter",
                "ip link set " + DELAY_DEVICE + " up"));
    for (var receiver : receivers) {
      script.add(
          "ip route add %s dev %s src %s"
              .formatted(receiver.address(), DELAY_DEVICE, sender.address()));
    }
    Shell.run(as(sender.name(), List.of("bash", "-e")), String.join("\n", script));
  }

  void heal() throws IOException {
    Shell.run(inSwitch("nft", "flush set bridge chaos cut; flush chain bridge chaos lossy"), "");
    for (var member : slow) {
      Shell.run("tc", "-n", member, "qdisc", "del", "dev", DEVICE, "root");
    }
    slow.clear();
  }

  private void plug(String member) throws IOException {
    Shell.run("ip", "-n", SWITCH, "link", "set", port(member), "master", "br0");
    Shell.run("ip", "-n", SWITCH, "link", "set", port(member), "up");
    members.add(member);
  }

  private static List<String> inSwitch(String... command) {
    return as(SWITCH, List.of(command));
  }

  private static String port(String member) {
    return "v-" + member;
  }
}

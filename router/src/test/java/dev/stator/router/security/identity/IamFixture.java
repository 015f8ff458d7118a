package dev.stator.router.security.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.router.request.table.ResourcePolicies;
import dev.stator.router.request.table.Tables;
import dev.stator.router.security.access.Authorizer;
import dev.stator.router.security.auth.Principal;
import dev.stator.router.security.auth.RequestAudit;
import dev.stator.router.security.auth.RequestOrigin;
import dev.stator.router.security.iam.IamApi;
import dev.stator.router.security.iam.QueryReply;
import dev.stator.router.security.iam.QueryRequest;
import dev.stator.router.security.identity.entity.Details;
import dev.stator.router.security.identity.entity.EntityCodec;
import dev.stator.router.security.identity.entity.EntityKind;
import dev.stator.router.security.identity.entity.Identifiers;
import dev.stator.router.security.identity.entity.PolicyDocument;
import dev.stator.router.security.identity.store.IdentityStore;
import dev.stator.router.security.policy.PolicyKind;
import dev.stator.router.support.property.PropertyStore;
import dev.stator.runtime.security.MasterKey;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.jspecify.annotations.Nullable;
import org.xml.sax.SAXException;

/** A bootstrapped account in an in-memory cluster map, with any number of routers. */
public final class IamFixture {
  public static final String ACCOUNT = "123456789012";
  public static final String ARN = "arn:aws:iam::" + ACCOUNT + ":";
  public static final String BUILT_IN = "arn:aws:iam::aws:policy/";

  public final MasterKey masterKey;
  public final RouterParts router;
  public final Caller admin;
  public ClusterImage map =
      new ClusterImage("cluster", 1, Map.of(), new TreeMap<>(), Map.of()).withClusterVersion(2);
  public Instant now = Instant.parse("2026-01-01T00:00:00Z");

  /** Runs once, between the computation of a change and its compare-and-set. */
  public Runnable beforeNextWrite = () -> {};

  final Path bootstrapFile;

  /** Credentials. */
  public record Caller(String keyId, String secret, @Nullable String token) {}

  public IamFixture(Path directory) throws IOException {
    masterKey = MasterKey.create(directory.resolve("master.key"));
    bootstrapFile = directory.resolve("admin.bootstrap");
    router = new RouterParts(masterKey);
    admin = writeBootstrap(masterKey);
    router.bootstrap.check();
  }

  /** Replaces the administrator's access key and the key of session tokens. */
  public void recoverAdministrator() throws IOException {
    writeBootstrap(masterKey);
    router.bootstrap.check();
  }

  Caller writeBootstrap(MasterKey key) throws IOException {
    var caller = new Caller(Identifiers.accessKeyId(), Identifiers.secret(), null);
    byte[] secret = caller.secret().getBytes(StandardCharsets.UTF_8);
    var sealed = key.seal("admin-bootstrap/" + caller.keyId(), secret);
    Files.writeString(bootstrapFile, caller.keyId() + "\n" + sealed + "\n");
    return caller;
  }

  /** Returns a policy. Single quotes in the statements stand for double quotes. */
  public static String policy(String... statements) {
    return "{'Version':'2012-10-17','Statement':[{%s}]}"
        .formatted(String.join("},{", statements))
        .replace('\'', '"');
  }

  public static String allow(String action, String resource) {
    return "'Effect':'Allow','Action':'" + action + "','Resource':'" + resource + "'";
  }

  public static String trust(String principal) {
    return "'Effect':'Allow','Action':'sts:AssumeRole','Principal':{'AWS':'" + principal + "'}";
  }

  /** Calls as the administrator and requires success. */
  public Response ok(String action, String... parameters) {
    return router.call(admin, action, parameters).ok();
  }

  /** Calls as the administrator and returns the error code, or "OK". */
  public String code(String action, String... parameters) {
    return router.call(admin, action, parameters).code();
  }

  /** Creates a user with an access key and, if there are statements, an inline policy "own". */
  public Caller user(String name, String... statements) {
    ok("CreateUser", "UserName=" + name);
    if (statements.length > 0) {
      putPolicy("User", name, statements);
    }
    return ok("CreateAccessKey", "UserName=" + name).credentials();
  }

  public void putPolicy(String kind, String name, String... statements) {
    var document = "PolicyDocument=" + policy(statements);
    ok("Put" + kind + "Policy", kind + "Name=" + name, "PolicyName=own", document);
  }

  public void role(String name, String trustStatement) {
    ok("CreateRole", "RoleName=" + name, "AssumeRolePolicyDocument=" + policy(trustStatement));
  }

  /** Replaces a role's trust policy without checking it, as an earlier release could. */
  public void storeTrustPolicy(String name, String document) {
    var image = router.directory.store().image();
    var role = Objects.requireNonNull(image.find(EntityKind.ROLE, name));
    var trust = PolicyDocument.stored(document, PolicyKind.TRUST);
    var changed = role.with(new Details.Role(trust, Map.of(), "", role.role().sessionSecondsMax()));
    setProperty(image.keys().entity(EntityKind.ROLE, name), EntityCodec.encode(changed));
  }

  public void setProperty(String key, @Nullable String value) {
    map = map.withProperties(map.propertySet().with(key, value));
  }

  private boolean write(List<PropertyChange> changes) {
    var hook = beforeNextWrite;
    beforeNextWrite = () -> {};
    hook.run();
    for (var change : changes) {
      var actual = map.properties().get(change.key());
      if (change.conditional() && !Objects.equals(change.expected(), actual)) {
        return false;
      }
    }
    changes.forEach(change -> setProperty(change.key(), change.value()));
    return true;
  }

  /** The identity components of one router. */
  public final class RouterParts {
    public final IdentityDirectory directory;
    public final Authorizer authorizer;
    final AdminBootstrap bootstrap;
    private final IamApi api;

    public RouterParts(MasterKey key) {
      InstantSource clock = () -> now;
      var properties = new PropertyStore(() -> map, (_, changes) -> write(changes));
      var store = new IdentityStore(ACCOUNT, properties, key);
      directory = new IdentityDirectory(store, clock);
      bootstrap = new AdminBootstrap(bootstrapFile, key, store, () -> map, clock);
      authorizer = new Authorizer(new Tables(() -> map), new ResourcePolicies(() -> map), clock);
      api = new IamApi(directory, authorizer, clock);
    }

    public CredentialLookup find(Caller caller) {
      return directory.find(caller.keyId(), caller.token());
    }

    /** Sends parameters of the form NAME=VALUE. */
    public Response call(Caller caller, String action, String... parameters) {
      boolean sts = action.equals("AssumeRole") || action.equals("GetCallerIdentity");
      var body = new StringBuilder("Action=" + action);
      body.append(sts ? "&Version=2011-06-15" : "&Version=2010-05-08");
      for (String parameter : parameters) {
        var encoded = URLEncoder.encode(parameter, StandardCharsets.UTF_8);
        body.append('&').append(encoded.replaceFirst("%3D", "="));
      }
      return send(caller, body.toString());
    }

    public Response send(Caller caller, String body) {
      var request = QueryRequest.parse(body.getBytes(StandardCharsets.UTF_8));
      return new Response(api.run(request, principal(caller), "request"));
    }

    public Principal principal(Caller caller) {
      var credential = assertInstanceOf(Credential.class, find(caller));
      assertEquals(caller.secret(), credential.secret());
      return new Principal(
          ACCOUNT,
          caller.keyId(),
          "us-east-1",
          "us-east-1",
          credential.identity(),
          RequestOrigin.UNKNOWN,
          RequestAudit.NONE);
    }
  }

  /** A response with access to its XML elements. */
  public record Response(QueryReply reply) {
    public String code() {
      return Objects.requireNonNullElse(reply.errorCode(), "OK");
    }

    public Response ok() {
      assertEquals("OK", code(), () -> one("Message"));
      return this;
    }

    /** Returns the text of every element with this name. */
    public List<String> all(String name) {
      try {
        var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
        var nodes = parser.parse(new ByteArrayInputStream(reply.body())).getElementsByTagName(name);
        return IntStream.range(0, nodes.getLength())
            .mapToObj(i -> nodes.item(i).getTextContent())
            .toList();
      } catch (IOException | ParserConfigurationException | SAXException e) {
        throw new AssertionError(e);
      }
    }

    public String one(String name) {
      var values = all(name);
      assertEquals(1, values.size(), () -> new String(reply.body(), StandardCharsets.UTF_8));
      return values.getFirst();
    }

    public Caller credentials() {
      var token = ok().all("SessionToken").stream().findAny().orElse(null);
      return new Caller(one("AccessKeyId"), one("SecretAccessKey"), token);
    }
  }
}

package dev.stator.router;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.router.console.AllowedHosts;
import dev.stator.router.request.dispatch.OperationRunner;
import dev.stator.router.request.dispatch.PageGuard;
import dev.stator.router.request.dispatch.QueryRunner;
import dev.stator.router.request.http.HttpAccess;
import dev.stator.router.request.operation.Services;
import dev.stator.router.security.access.StoredPolicyCheck;
import dev.stator.router.security.audit.RequestAuditor;
import dev.stator.router.security.auth.SignatureV4;
import dev.stator.router.security.auth.SignatureVerifier;
import dev.stator.router.security.iam.IamApi;
import dev.stator.router.security.identity.IdentityDirectory;
import dev.stator.router.security.webidentity.WebIdentityVerifier;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.FindingSources;
import dev.stator.runtime.lifecycle.Closing;
import io.prometheus.client.CollectorRegistry;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The components between HTTP and the operations, as an open or a secure router needs them. */
record FrontEnd(OperationRunner operations, HttpAccess access) {
  private static final Logger LOG = LoggerFactory.getLogger(FrontEnd.class);

  static FrontEnd open(RouterConfig config, Services services, CollectorRegistry registry) {
    if (!config.issuers().isEmpty()) {
      LOG.warn(
          "--web-identity has no effect: this router accepts any credentials. Run 'stator init' and start it with --security-dir, or use --secure.");
    }
    var iam = new IamApi(null, services.authorizer(), services.clock());
    var signatures = new SignatureV4(config.account(), config.region());
    return new FrontEnd(
        new OperationRunner(services, signatures, registry),
        new HttpAccess(config.origins(), new QueryRunner(signatures, iam, null, null), null)
            .withHosts(
                new AllowedHosts(
                    () -> ConsoleWiring.hostNames(config, /* hasNamespaces= */ false))));
  }

  static FrontEnd secure(
      RouterConfig config,
      Services services,
      IdentityDirectory identities,
      Supplier<ClusterImage> map,
      FindingSources findings,
      Closing parts,
      CollectorRegistry registry) {
    var verifier =
        new SignatureVerifier(config.account(), config.region(), identities, services.clock());
    var auditor = new RequestAuditor(config.security().audit(), map, registry);
    var pages = new PageGuard(verifier, services.authorizer(), auditor);
    var iam = new IamApi(identities, services.authorizer(), services.clock());
    var tokens =
        parts.add(
            new WebIdentityVerifier(
                config.account(), config.region(), config.issuers(), services.clock()));
    tokens.start();
    findings.add(Finding.Check.KEYS, tokens::findings);
    findings.add(
        Finding.Check.POLICIES, new StoredPolicyCheck(identities.store()::image, map)::findings);
    var queries = new QueryRunner(verifier, iam, auditor, tokens);
    return new FrontEnd(
        new OperationRunner(services, verifier, auditor, registry),
        new HttpAccess(config.origins(), queries, new HttpAccess.Secure(pages, auditor)));
  }
}

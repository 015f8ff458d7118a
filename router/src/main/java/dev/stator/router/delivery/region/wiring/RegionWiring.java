package dev.stator.router.delivery.region.wiring;

import dev.stator.router.delivery.region.RegionChannels;
import dev.stator.router.delivery.region.RegionServices;
import dev.stator.router.delivery.region.Regions;
import dev.stator.router.delivery.region.pairing.RegionCipher;
import dev.stator.router.delivery.region.pairing.RegionPairing;
import dev.stator.router.delivery.region.store.RegionDirectory;
import dev.stator.router.delivery.region.transport.RegionMetrics;
import dev.stator.router.delivery.region.transport.RegionTransport;
import dev.stator.router.support.property.PropertyStore;
import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.tls.HandshakeCounts;
import io.prometheus.client.CollectorRegistry;

/** The region components of one router. */
public record RegionWiring(RegionTransport transport, RegionPairing pairing, RegionCipher cipher)
    implements AutoCloseable {

  /** Creates the components. The caller reports new maps to {@link RegionTransport#mapChanged}. */
  public static RegionWiring create(
      String region, PropertyStore properties, Security security, CollectorRegistry registry) {
    var directory = new RegionDirectory(region, properties::image, security);
    var transport =
        new RegionTransport(
            directory,
            security.audit(),
            security.enabled() ? security.tls().handshakes() : new HandshakeCounts());
    registry.register(new RegionMetrics(transport));
    return new RegionWiring(
        transport, new RegionPairing(region, properties, security), new RegionCipher(directory));
  }

  public Regions regions() {
    return transport;
  }

  public RegionChannels channels() {
    return transport;
  }

  public RegionServices services() {
    return transport;
  }

  @Override
  public void close() {
    transport.close();
  }
}

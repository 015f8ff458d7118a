package dev.stator.router.request.operation;

import dev.stator.expression.Expressions;
import dev.stator.router.delivery.global.change.GlobalTableServices;
import dev.stator.router.delivery.global.verify.RegionVerifier;
import dev.stator.router.delivery.region.wiring.RegionWiring;
import dev.stator.router.request.partiql.syntax.StatementParser;
import dev.stator.router.request.pipeline.Pipeline;
import dev.stator.router.request.table.TableChanges;
import dev.stator.router.request.table.Tables;
import dev.stator.router.request.validation.ApiModel;
import dev.stator.router.security.access.Authorizer;
import dev.stator.router.security.identity.IdentityDirectory;
import dev.stator.router.support.property.PropertyStore;
import java.time.InstantSource;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The router's components that handlers use.
 *
 * @param identities null on an open cluster
 * @param endpoint returns the result of DescribeEndpoints for a request's Host header
 * @param clock the source of the times in table definitions
 */
public record Services(
    ApiModel model,
    Tables tables,
    TableChanges changes,
    PropertyStore properties,
    RegionWiring regions,
    GlobalTableServices globalTables,
    RegionVerifier verifier,
    Authorizer authorizer,
    @Nullable IdentityDirectory identities,
    Pipeline pipeline,
    Expressions expressions,
    StatementParser statements,
    UnaryOperator<String> endpoint,
    InstantSource clock) {}

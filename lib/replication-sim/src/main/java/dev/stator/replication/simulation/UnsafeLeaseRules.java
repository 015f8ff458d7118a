package dev.stator.replication.simulation;

import dev.stator.replication.LogPosition;
import dev.stator.replication.lease.Lease;
import dev.stator.replication.lease.LeaseStamp;
import dev.stator.replication.replica.ReplicaContext;
import dev.stator.runtime.clock.Moment;
import org.jspecify.annotations.Nullable;

/**
 * Implements each {@link LeaseVariant} as a subclass that overrides part of the production rule.
 */
final class UnsafeLeaseRules {
  private UnsafeLeaseRules() {}

  static SimulatedLeaseRule create(LeaseVariant variant, ReplicaContext context) {
    return switch (variant) {
      // These bugs are not in the rule; see SimulatedLog.receive and SimulatedConfirmation.
      case SAFE,
          ARRIVAL_BY_INDEX,
          LEASE_WITH_HIDDEN_PAUSE,
          CONFIRMED_IN_ANY_TERM,
          CONFIRMED_BEFORE_THE_READ,
          CONFIRMED_WITHOUT_OWN_TERM,
          CONFIRMED_BY_ONE_VOTER,
          CONFIRMED_BY_ANY_REPLICA,
          CONFIRMED_BY_NEW_VOTERS,
          CONFIRMED_BY_RESTRICTED_VOTER,
          CONFIRMED_BY_EMPTY_VOTER ->
          new SimulatedLeaseRule(context);
      case NO_CHECK_BEFORE -> noCheckBefore(context);
      case NO_CHECK_AFTER -> noCheckAfter(context);
      case NO_SAME_TERM -> noSameTerm(context);
      case REVEAL_DURING_WAIT -> revealDuringWait(context);
      case COUNT_FROM_APPLY -> countFromApply(context);
      case NO_WAIT_AFTER_START -> noWaitAfterStart(context);
      case NO_WAIT_AFTER_INSTALL -> noWaitAfterInstall(context);
      case LEASE_FROM_UNSTAMPED -> leaseFromUnstamped(context);
      case RELEASE_WITHOUT_WAIT -> releaseWithoutWait(context);
      case RELEASE_WITHOUT_FLAG -> releaseWithoutFlag(context);
      case RELEASE_IN_ANY_TERM -> releaseInAnyTerm(context);
      case CHILD_SERVES_WITHOUT_RELEASE -> childServesWithoutRelease(context);
      case WAIT_WITHOUT_MARGIN -> waitWithoutMargin(context);
      case WAIT_BY_LARGEST_CLOCK -> waitByLargestClock(context);
      case LEASE_BY_MONOTONIC_CLOCK -> leaseByMonotonicClock(context);
      case FIRST_DRAFT -> firstDraft(context);
    };
  }

  private static SimulatedLeaseRule noCheckBefore(ReplicaContext context) {
    return new SimulatedLeaseRule(context) {
      @Override
      public @Nullable Lease begin(Moment now) {
        return raftLeader ? lease() : null;
      }

      @Override
      public boolean holds(Lease began, long sequence, Moment now) {
        return super.holds(lease(), sequence, now);
      }
    };
  }

  private static SimulatedLeaseRule noCheckAfter(ReplicaContext context) {
    return new SimulatedLeaseRule(context) {
      @Override
      public @Nullable Lease begin(Moment now) {
        var began = super.begin(now);
        return began != null && lasts(began, Long.MAX_VALUE, now) ? began : null;
      }

      @Override
      public boolean holds(Lease began, long sequence, Moment now) {
        return true;
      }
    };
  }

  private static SimulatedLeaseRule noSameTerm(ReplicaContext context) {
    return new SimulatedLeaseRule(context) {
      @Override
      public boolean holds(Lease began, long sequence, Moment now) {
        return super.holds(lease(), sequence, now);
      }
    };
  }

  private static SimulatedLeaseRule revealDuringWait(ReplicaContext context) {
    return new SimulatedLeaseRule(context) {
      @Override
      public boolean mayReveal(long term, Moment now) {
        return lease().term() == term;
      }
    };
  }

  private static SimulatedLeaseRule countFromApply(ReplicaContext context) {
    return new SimulatedLeaseRule(context) {
      @Override
      public void applied(LeaseStamp stamp, long term, long arrived) {
        boolean own = stamp.incarnation() == incarnation();
        super.applied(
            own ? send(stamp.releaseTerm(), context.clock().get()) : stamp, term, arrived);
      }
    };
  }

  private static SimulatedLeaseRule noWaitAfterStart(ReplicaContext context) {
    return new SimulatedLeaseRule(context) {
      @Override
      void stateOpened(LogPosition position) {
        skipWait();
      }
    };
  }

  private static SimulatedLeaseRule noWaitAfterInstall(ReplicaContext context) {
    return new SimulatedLeaseRule(context) {
      @Override
      public void installed(long newIncarnation, Moment now) {
        super.installed(newIncarnation, now);
        skipWait();
      }
    };
  }

  private static SimulatedLeaseRule leaseFromUnstamped(ReplicaContext context) {
    return new SimulatedLeaseRule(context) {
      @Override
      void ownConfigurationApplied(long term, Moment sent) {
        applied(send(0, sent), term, sent.monotonic());
      }
    };
  }

  private static SimulatedLeaseRule releaseWithoutWait(ReplicaContext context) {
    return new SimulatedLeaseRule(context) {
      @Override
      public long release(Moment now) {
        return super.release(new Moment(Long.MAX_VALUE, now.bootTime(), now.wall()));
      }
    };
  }

  private static SimulatedLeaseRule releaseWithoutFlag(ReplicaContext context) {
    return new SimulatedLeaseRule(context) {
      @Override
      public long release(Moment now) {
        long term = super.release(now);
        releaseRefused(term);
        return term;
      }
    };
  }

  private static SimulatedLeaseRule releaseInAnyTerm(ReplicaContext context) {
    return new SimulatedLeaseRule(context) {
      @Override
      public void applied(LeaseStamp stamp, long term, long arrived) {
        long releaseTerm = stamp.releaseTerm() == 0 ? 0 : term;
        super.applied(
            new LeaseStamp(stamp.incarnation(), stamp.sequence(), stamp.leaseNanos(), releaseTerm),
            term,
            arrived);
      }
    };
  }

  private static SimulatedLeaseRule childServesWithoutRelease(ReplicaContext context) {
    return new SimulatedLeaseRule(context) {
      @Override
      void stateOpened(LogPosition position) {
        if (position.index() >= 0) {
          skipWait();
        }
      }
    };
  }

  private static SimulatedLeaseRule waitWithoutMargin(ReplicaContext context) {
    return new SimulatedLeaseRule(context) {
      @Override
      public void applied(LeaseStamp stamp, long term, long arrived) {
        long margin = stamp.leaseNanos() / 10;
        super.applied(stamp, term, arrived - margin);
      }
    };
  }

  private static SimulatedLeaseRule waitByLargestClock(ReplicaContext context) {
    return new SimulatedLeaseRule(context) {
      @Override
      protected boolean serves(Lease current, Moment now) {
        long largest = Math.max(now.monotonic(), Math.max(now.bootTime(), now.wall()));
        return current.term() != 0 && largest >= current.from();
      }
    };
  }

  private static SimulatedLeaseRule leaseByMonotonicClock(ReplicaContext context) {
    return new SimulatedLeaseRule(context) {
      @Override
      protected boolean lasts(Lease current, long sequence, Moment now) {
        var sent = current.sent();
        return sent != null && now.monotonic() - sent.monotonic() < context.times().leaseNanos();
      }
    };
  }

  private static SimulatedLeaseRule firstDraft(ReplicaContext context) {
    return new SimulatedLeaseRule(context) {
      @Override
      void stateOpened(LogPosition position) {
        skipWait();
      }

      @Override
      public void installed(long newIncarnation, Moment now) {
        super.installed(newIncarnation, now);
        skipWait();
      }

      @Override
      public void applied(LeaseStamp stamp, long term, long arrived) {
        super.applied(stamp, term, context.clock().get().monotonic());
      }

      @Override
      protected boolean serves(Lease current, Moment now) {
        return raftLeader && now.monotonic() >= current.foreignUntil();
      }

      @Override
      public boolean holds(Lease began, long sequence, Moment now) {
        return super.holds(lease(), sequence, now);
      }
    };
  }
}

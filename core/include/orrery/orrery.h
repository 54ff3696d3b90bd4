/* orrery.h - includes all public headers of the library.
 *
 * Each module is a state machine: the host gives it an event and receives a list of effects to
 * perform (event.h, effects.h). Link with `pkg-config --cflags --libs orrery`. Licence: MIT.
 */
#ifndef ORRERY_ORRERY_H
#define ORRERY_ORRERY_H

#include <orrery/anchor.h>
#include <orrery/app.h>
#include <orrery/blob.h>
#include <orrery/bus.h>
#include <orrery/codec.h>
#include <orrery/conflicts.h>
#include <orrery/context.h>
#include <orrery/detector.h>
#include <orrery/dx.h>
#include <orrery/effects.h>
#include <orrery/election.h>
#include <orrery/event.h>
#include <orrery/gossip.h>
#include <orrery/group.h>
#include <orrery/health.h>
#include <orrery/hlc.h>
#include <orrery/jump.h>
#include <orrery/ketama.h>
#include <orrery/keyspace.h>
#include <orrery/ledger.h>
#include <orrery/log.h>
#include <orrery/lww.h>
#include <orrery/maglev.h>
#include <orrery/members.h>
#include <orrery/memento.h>
#include <orrery/merge.h>
#include <orrery/multiprobe.h>
#include <orrery/node.h>
#include <orrery/pace.h>
#include <orrery/placement.h>
#include <orrery/plan.h>
#include <orrery/plant.h>
#include <orrery/probe.h>
#include <orrery/raft.h>
#include <orrery/ranges.h>
#include <orrery/rebalance.h>
#include <orrery/reconcile.h>
#include <orrery/record.h>
#include <orrery/rendezvous.h>
#include <orrery/replication.h>
#include <orrery/resp.h>
#include <orrery/ring.h>
#include <orrery/rng.h>
#include <orrery/router.h>
#include <orrery/sender.h>
#include <orrery/settings.h>
#include <orrery/slotmap.h>
#include <orrery/slots.h>
#include <orrery/statistics.h>
#include <orrery/trace.h>
#include <orrery/types.h>
#include <orrery/version.h>
#include <orrery/warming.h>

#endif

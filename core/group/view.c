/* view.c - the living members as the application sees them: list, news and ring. */
#include "group/machine.h"

#include "base/xxh3.h"
#include "membership/detector.h"
#include "membership/members.h"

#define RING_POINTS 160u
/* An update reads the whole table, so a large group pauses between two of them. */
#define PAUSE_PER_MEMBER_NS (200 * ORR_NS_PER_US)

static guint
hash_id(gconstpointer id)
{
    return orr_load_u32(((const OrrId *)id)->bytes);
}

static gboolean
equal_ids(gconstpointer a, gconstpointer b)
{
    return orr_id_equal(a, b);
}

static void
free_peer(gpointer peer)
{
    g_free(((GroupPeer *)peer)->metadata);
    g_free(peer);
}

void
orr_group_view_init(GroupView *view)
{
    view->peers = g_hash_table_new_full(hash_id, equal_ids, NULL, free_peer);
    view->living = g_ptr_array_new();
    view->news = g_array_new(FALSE, FALSE, sizeof(GroupNews));
    view->ring = g_new0(GroupRing, 1);
    orr_points_init(&view->ring->points);
}

void
orr_group_view_clear(GroupView *view)
{
    orr_points_clear(&view->ring->points);
    g_free(view->ring);
    g_array_unref(view->news);
    g_ptr_array_unref(view->living);
    g_hash_table_unref(view->peers);
}

GroupPeer *
orr_group_peer(const OrrGroup *self, const OrrId *id)
{
    return g_hash_table_lookup(self->view.peers, id);
}

bool
orr_group_is_living(const OrrGroup *self, const OrrId *id)
{
    const GroupPeer *peer = orr_group_peer(self, id);

    return peer != NULL && peer->living;
}

void
orr_group_add_news(OrrGroup *self, OrrGroupNewsType type, const char *name, OrrBytes bytes)
{
    GroupNews item = {.news = {.type = type, .bytes.size = bytes.size},
                      .offset = self->inbox->len};

    g_strlcpy(item.news.name, name, sizeof item.news.name);
    g_byte_array_append(self->inbox, bytes.data, (guint)bytes.size);
    g_array_append_val(self->view.news, item);
}

bool
orr_group_next(OrrGroup *group, OrrGroupNews *news)
{
    GroupView *view = &group->view;

    if (view->news_taken == view->news->len) {
        return false;
    }
    const GroupNews *item = &g_array_index(view->news, GroupNews, view->news_taken++);

    *news = item->news;
    news->bytes.data =
        news->bytes.size > 0 ? group->inbox->data + item->offset : (const uint8_t *)"";
    return true;
}

/* The first members that have not failed decide on failures. They are more than the voters of
 * Raft, so that they share the work, and they need no leader. */
static void
name_judges(OrrGroup *self)
{
    OrrMembers *members = self->context.members;
    GroupView *view = &self->view;
    size_t count = 0;
    bool same = true;

    for (size_t i = 0; i < members->count && count < GROUP_JUDGES_MAX; i++) {
        const OrrMember *member = members->list[i];

        if (member->state == ORR_MEMBER_ALIVE) {
            same =
                same && orr_id_equal(&view->judges[count], &member->id) && member->named_voter;
            view->judges[count++] = member->id;
        }
    }
    if (!same || count != view->judge_count) {
        view->judge_count = count;
        orr_members_name_voters(members, view->judges, count, NULL, 0);
    }
}

static void
report(OrrGroup *self, const GroupPeer *peer, OrrGroupNewsType type)
{
    static const char *const words[] = {[ORR_GROUP_JOINED] = "joined",
                                        [ORR_GROUP_LEFT] = "left",
                                        [ORR_GROUP_FAILED] = "failed"};
    char text[GROUP_NAME_SIZE + 16];

    orr_group_add_news(self, type, peer->name, ORR_BYTES_EMPTY);
    if (type == ORR_GROUP_CHANGED) {
        return;
    }
    self->view.ring->valid = false;
    /* In a large group, only the member with the lowest id traces each change. */
    if (self->context.members->count <= GROUP_JUDGES_MAX ||
        orr_id_equal(&self->view.judges[0], &self->sender.self)) {
        g_snprintf(text, sizeof text, "member %s %s", peer->name, words[type]);
        orr_group_trace(self, ORR_TRACE_NOTE, NULL, text);
    }
}

/* A member joins only with the metadata of its present incarnation. */
static void
update_peer(OrrGroup *self, GroupPeer *peer, const OrrMember *member, bool without_majority)
{
    bool living = member->state == ORR_MEMBER_ALIVE &&
                  (!without_majority || orr_member_answers(member)) &&
                  (peer->living || orr_group_is_current(peer, member));
    bool changed =
        peer->changed || orr_address_compare(&peer->shown.address, &member->address) != 0;

    if (living && !peer->living) {
        report(self, peer, ORR_GROUP_JOINED);
    } else if (!living && peer->living) {
        report(self, peer, orr_member_counts(member) ? ORR_GROUP_FAILED : ORR_GROUP_LEFT);
    } else if (living && changed) {
        report(self, peer, ORR_GROUP_CHANGED);
    }
    peer->living = living;
    peer->changed = false;
    peer->shown.address = member->address;
    if (living) {
        g_ptr_array_add(self->view.living, peer);
    }
}

OrrTime
orr_group_view_deadline(const OrrGroup *self)
{
    return self->view.stale || self->view.change != self->context.members->change
               ? self->view.update_ns
               : ORR_NEVER;
}

void
orr_group_update_view(OrrGroup *self)
{
    const OrrMembers *members = self->context.members;
    GroupView *view = &self->view;

    /* The detector keeps its place in the table. In a table that has grown from a few entries,
     * all members would be near its beginning, and would probe the same peers in step. */
    if (view->table_count != members->count) {
        view->table_count = members->count;
        self->detector->cursor = orr_rng_below(&self->context.rng, members->count);
    }
    name_judges(self);
    bool without_majority = members->voters_there < orr_members_majority(members);

    g_ptr_array_set_size(view->living, 0);
    self->metadata.missing = 0;
    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];
        GroupPeer *peer = orr_group_peer(self, &member->id);

        self->metadata.missing +=
            member->state == ORR_MEMBER_ALIVE && !orr_group_is_current(peer, member);
        if (peer != NULL) {
            update_peer(self, peer, member, without_majority);
        }
    }
    view->change = members->change;
    view->stale = false;
    view->update_ns = self->now.mono_ns + (OrrTime)members->count * PAUSE_PER_MEMBER_NS;
}

static gboolean
is_purged(gpointer id, gpointer peer, gpointer members)
{
    bool purged = orr_members_find(members, id) == NULL;

    g_assert(!purged || !((const GroupPeer *)peer)->living);
    return purged;
}

void
orr_group_purge_view(OrrGroup *self)
{
    g_hash_table_foreach_remove(self->view.peers, is_purged, self->context.members);
}

const OrrGroupMember *
orr_group_member(const OrrGroup *group, size_t index)
{
    const GPtrArray *living = group->view.living;

    return index < living->len ? &((const GroupPeer *)living->pdata[index])->shown : NULL;
}

const OrrGroupMember *
orr_group_find(const OrrGroup *group, const char *name)
{
    OrrId id = orr_group_id_of(name != NULL ? name : "");
    const GroupPeer *peer = orr_group_peer(group, &id);

    return peer != NULL && peer->living ? &peer->shown : NULL;
}

/* ring.h has the same points, but would link all algorithms of placement. */
static void
build_ring(const OrrGroup *self, GroupRing *ring)
{
    uint32_t count = self->view.living->len;
    g_autofree Point *points = g_new(Point, (size_t)count * RING_POINTS);
    g_autofree uint32_t *ranks = g_new(uint32_t, count);

    for (uint32_t i = 0; i < count; i++) {
        ranks[i] = i;
        for (uint32_t k = 0; k < RING_POINTS; k++) {
            char text[GROUP_NAME_SIZE + 16];
            int size =
                g_snprintf(text, sizeof text, "%s-%u", orr_group_member(self, i)->name, k);

            points[i * RING_POINTS + k] =
                (Point){orr_xxh3(orr_bytes(text, (size_t)size), 0), i};
        }
    }
    orr_points_clear(&ring->points);
    orr_points_init(&ring->points);
    orr_points_merge(&ring->points, points, (size_t)count * RING_POINTS, ranks);
    ring->valid = true;
}

const OrrGroupMember *
orr_group_owner(const OrrGroup *group, OrrBytes key)
{
    GroupRing *ring = group->view.ring;

    if (group->view.living->len == 0) {
        return NULL;
    }
    if (!ring->valid) {
        build_ring(group, ring);
    }
    return orr_group_member(group, orr_points_owner(&ring->points, orr_xxh3(key, 0)));
}

#include "group_rig.h"

#include <inttypes.h>
#include <stdio.h>

typedef struct File {
    uint32_t generation;
    GByteArray *bytes;
    guint synced;
} File;

typedef struct Pending {
    OrrTime at_ns;
    uint64_t sequence;
    int member;     /* STORED, TIME; of a frame: the sender */
    unsigned start; /* of that member */
    OrrAddress to;
    OrrEvent event;
    uint8_t *frame;
    uint32_t generation; /* STORED: this file is then synced up to `size` */
    guint size;
} Pending;

static void
free_pending(gpointer pending)
{
    g_free(((Pending *)pending)->frame);
    g_free(pending);
}

static gint
compare_pending(gconstpointer a, gconstpointer b, gpointer unused)
{
    const Pending *left = a;
    const Pending *right = b;

    (void)unused;
    if (left->at_ns != right->at_ns) {
        return left->at_ns < right->at_ns ? -1 : 1;
    }
    return left->sequence < right->sequence ? -1 : left->sequence > right->sequence;
}

static void
schedule(Rig *rig, int member, OrrTime delay_ns, Pending pending)
{
    pending.at_ns = rig->now_ns + delay_ns;
    pending.sequence = rig->sequence++;
    pending.member = member;
    pending.start = rig->members[member].starts;
    g_sequence_insert_sorted(rig->queue, g_memdup2(&pending, sizeof pending), compare_pending,
                             NULL);
}

static void
clear_file(gpointer file)
{
    g_byte_array_unref(((File *)file)->bytes);
}

OrrAddress
rig_address(int number)
{
    return orr_address_v4(10, 0, (uint8_t)(number / 250), (uint8_t)(number % 250 + 1), 0, 7000);
}

Rig *
rig_new(int count, int seeds, uint64_t seed)
{
    Rig *rig = g_new0(Rig, 1);

    *rig = (Rig){.members = g_new0(Member, (size_t)count),
                 .count = count,
                 .now_ns = S,
                 .rng = orr_rng_new(seed),
                 .queue = g_sequence_new(free_pending),
                 .out = orr_effects_new()};
    for (int i = 0; i < seeds; i++) {
        rig->seeds[i] = rig_address(i);
    }
    for (int i = 0; i < count; i++) {
        Member *member = &rig->members[i];
        OrrAddress address = rig_address(i);

        g_snprintf(member->name, sizeof member->name, i < 26 ? "%c" : "m%d",
                   i < 26 ? 'a' + i : i);
        member->config = orr_group_config(member->name, &address, 0);
        member->config.first_start = true;
        member->config.seeds = rig->seeds;
        member->config.seed_count = (size_t)seeds;
        member->files = g_array_new(FALSE, FALSE, sizeof(File));
        g_array_set_clear_func(member->files, clear_file);
        member->disk_ns = 2 * MS;
        member->news = g_string_new("");
        member->traces = g_string_new("");
    }
    return rig;
}

unsigned
rig_free(Rig *rig)
{
    unsigned faults = rig->faults;

    for (int i = 0; i < rig->count; i++) {
        orr_group_free(rig->members[i].group);
        g_array_unref(rig->members[i].files);
        g_string_free(rig->members[i].news, TRUE);
        g_string_free(rig->members[i].traces, TRUE);
    }
    g_sequence_free(rig->queue);
    orr_effects_free(rig->out);
    g_free(rig->members);
    g_free(rig);
    return faults;
}

OrrNow
rig_now(const Rig *rig, int member)
{
    const Member *self = &rig->members[member];

    return (OrrNow){rig->now_ns + rig->now_ns / 1000 * self->fast_ppm / 1000,
                    INT64_C(1700000000000) + rig->now_ns / MS + self->wall_ahead_ms};
}

static void
complain(Rig *rig, int member, const char *text)
{
    if (rig->faults++ < 3) {
        fprintf(stderr, "at %" PRId64 " ms: %s %s\n", rig->now_ns / MS,
                rig->members[member].name, text);
    }
}

static uint64_t
token_of(const Rig *rig, int member)
{
    const OrrGroup *group = rig->members[member].group;

    return group != NULL ? orr_group_token(group, rig_now(rig, member)) : 0;
}

/* A token can begin only in a step of its holder. */
static void
check_token(Rig *rig, int member)
{
    uint64_t token = token_of(rig, member);

    if (token == 0 || (rig->expects_two_leaders && token < rig->token)) {
        return;
    }
    if (!rig->expects_two_leaders && member != rig->token_holder &&
        token_of(rig, rig->token_holder) != 0) {
        complain(rig, member, "has a token while another member has one");
    }
    if (token < rig->token || (token == rig->token && member != rig->token_holder)) {
        complain(rig, member, "has a token that is not above the earlier ones");
    }
    rig->token = token;
    rig->token_holder = member;
}

static void
take_news(Rig *rig, int member)
{
    Member *self = &rig->members[member];
    OrrGroupStatus status = orr_group_status(self->group);
    OrrGroupNews news;

    while (orr_group_next(self->group, &news)) {
        if (news.type == ORR_GROUP_LEADER) {
            g_strlcpy(self->leader, news.name, sizeof self->leader);
        } else if (news.type == ORR_GROUP_MESSAGE) {
            g_string_append_printf(self->news, "%s:", news.name);
            g_string_append_len(self->news, (const char *)news.bytes.data,
                                (gssize)news.bytes.size);
            g_string_append_c(self->news, ' ');
        } else {
            g_string_append_printf(self->news, "%c%s ", "+~-!"[news.type], news.name);
            self->member_count += news.type == ORR_GROUP_JOINED;
            self->member_count -= news.type == ORR_GROUP_LEFT || news.type == ORR_GROUP_FAILED;
        }
    }
    if (self->member_count != status.member_count ||
        strcmp(self->leader, status.leader != NULL ? status.leader : "") != 0) {
        complain(rig, member, "has a status that does not follow from its news");
    }
    if (status.leader == NULL && (status.waits_for == NULL || status.waits_for[0] == '\0')) {
        complain(rig, member, "has no leader, and does not say why");
    }
}

static File *
find_file(Member *self, uint32_t generation)
{
    for (guint i = 0; i < self->files->len; i++) {
        if (g_array_index(self->files, File, i).generation == generation) {
            return &g_array_index(self->files, File, i);
        }
    }
    return NULL;
}

static void
store(Rig *rig, int member, const OrrEffect *effect)
{
    Member *self = &rig->members[member];
    File *file = find_file(self, effect->store.generation);
    Pending done = {.event = {ORR_EVENT_STORED, .stored = {effect->store.op, ORR_IO}}};

    if (effect->store.action == ORR_STORE_REMOVE) {
        if (file != NULL) {
            g_array_remove_index(self->files,
                                 (guint)(file - (File *)(void *)self->files->data));
        }
        return;
    }
    if (!self->disk_fails) {
        if (file == NULL) {
            g_array_append_val(self->files,
                               ((File){effect->store.generation, g_byte_array_new(), 0}));
            file = find_file(self, effect->store.generation);
        }
        g_byte_array_append(file->bytes, effect->store.bytes.data,
                            (guint)effect->store.bytes.size);
        done.event.stored.status = ORR_OK;
        done.generation = file->generation;
        done.size = file->bytes->len;
    }
    if (effect->store.op != 0) {
        schedule(rig, member, self->disk_ns, done);
    }
}

static void
transmit(Rig *rig, int member, const OrrEffect *effect)
{
    OrrBytes frame = effect->send.frame;
    int copies = 1 + orr_rng_chance_ppm(&rig->rng, rig->loss_ppm) -
                 orr_rng_chance_ppm(&rig->rng, rig->loss_ppm);

    rig->members[member].frames[effect->send.lane]++;
    rig->digest = rig->digest * 31 + frame.size + frame.data[68]; /* of the checksum */
    if (effect->send.lane == ORR_LANE_CONTROL && frame.size > ORR_CONTROL_FRAME_MAX) {
        complain(rig, member, "sends a datagram that is too long");
    }
    for (int i = 0; i < copies; i++) {
        Pending pending = {.to = effect->send.to, .frame = g_memdup2(frame.data, frame.size)};
        OrrTime most_ns = orr_rng_chance_ppm(&rig->rng, rig->loss_ppm) ? 3 * S : 2 * MS;

        pending.event =
            (OrrEvent){ORR_EVENT_RECEIVED, .received = {rig->members[member].config.address,
                                                        effect->send.lane,
                                                        {pending.frame, frame.size}}};
        schedule(rig, member, orr_rng_between(&rig->rng, MS / 4, most_ns), pending);
    }
}

static void
wake(Rig *rig, int member)
{
    Member *self = &rig->members[member];
    OrrTime left_ns = orr_group_deadline(self->group) - rig_now(rig, member).mono_ns;
    OrrTime delay_ns =
        CLAMP(left_ns, 0, 3600 * S) / (1000 + self->fast_ppm / 1000) * 1000 + 1000;

    if (self->wakes_ns <= rig->now_ns || rig->now_ns + delay_ns + 2000 < self->wakes_ns) {
        self->wakes_ns = rig->now_ns + delay_ns;
        schedule(rig, member, delay_ns, (Pending){.event.type = ORR_EVENT_TIME});
    }
}

static void
perform(Rig *rig, int member)
{
    bool stops = false;

    for (size_t i = 0; i < orr_effects_count(rig->out); i++) {
        const OrrEffect *effect = orr_effects_at(rig->out, i);

        if (effect->type == ORR_EFFECT_SEND) {
            transmit(rig, member, effect);
        } else if (effect->type == ORR_EFFECT_STORE) {
            store(rig, member, effect);
        } else if (effect->type == ORR_EFFECT_TRACE) {
            g_string_append_printf(rig->members[member].traces, "%" PRId64 " %s\n",
                                   rig->now_ns / MS, effect->trace.text);
        }
        stops |= effect->type == ORR_EFFECT_HOST;
    }
    orr_effects_clear(rig->out);
    wake(rig, member);
    if (stops) {
        rig_kill(rig, member);
    }
}

OrrStatus
rig_step(Rig *rig, int member, const OrrEvent *event)
{
    OrrStatus status =
        orr_group_step(rig->members[member].group, rig_now(rig, member), event, rig->out);

    check_token(rig, member);
    take_news(rig, member);
    perform(rig, member);
    return status;
}

OrrStatus
rig_start(Rig *rig, int member)
{
    Member *self = &rig->members[member];
    g_autofree OrrFile *files = g_new(OrrFile, self->files->len);

    for (guint i = 0; i < self->files->len; i++) {
        const File *file = &g_array_index(self->files, File, i);

        files[i] = (OrrFile){
            self->config.file_kind, file->generation, {file->bytes->data, file->bytes->len}};
    }
    g_assert(self->group == NULL);
    self->config.random_seed = orr_rng_next(&rig->rng);
    self->group = orr_group_new(&self->config);
    self->leader[0] = '\0';
    self->member_count = 0;
    self->wakes_ns = 0;
    return rig_step(rig, member,
                    &(OrrEvent){ORR_EVENT_BOOT, .boot = {files, self->files->len, false}});
}

void
rig_start_all(Rig *rig)
{
    for (int i = 0; i < rig->count; i++) {
        if (rig->members[i].group == NULL) {
            rig_start(rig, i);
        }
    }
}

void
rig_kill(Rig *rig, int member)
{
    Member *self = &rig->members[member];

    orr_group_free(self->group);
    self->group = NULL;
    self->starts++;
    self->paused = false;
    for (guint i = 0; i < self->files->len; i++) {
        const File *file = &g_array_index(self->files, File, i);

        g_byte_array_set_size(file->bytes, file->synced);
    }
}

void
rig_wipe(Rig *rig, int member)
{
    rig_kill(rig, member);
    g_array_set_size(rig->members[member].files, 0);
    rig->members[member].config.first_start = false;
}

OrrStatus
rig_leave(Rig *rig, int member)
{
    OrrStatus status = rig_step(rig, member, &(OrrEvent){.type = ORR_EVENT_LEAVE});

    if (status != ORR_AGAIN) {
        rig_kill(rig, member);
    }
    return status;
}

OrrStatus
rig_send(Rig *rig, int member, const char *to, OrrBytes message)
{
    OrrStatus status = orr_group_send(rig->members[member].group, to, message, rig->out);

    perform(rig, member);
    return status;
}

void
rig_pause(Rig *rig, int member, bool paused)
{
    rig->members[member].paused = paused;
}

static int
find_recipient(const Rig *rig, const Pending *pending)
{
    for (int i = 0; i < rig->count; i++) {
        const Member *member = &rig->members[i];

        if (member->group != NULL && member->side == rig->members[pending->member].side &&
            member->config.address.ip[15] == pending->to.ip[15] &&
            orr_address_compare(&member->config.address, &pending->to) == 0) {
            return i;
        }
    }
    return NOBODY;
}

/* The events of a paused member wait. */
static void
deliver(Rig *rig, Pending *pending)
{
    OrrEventType type = pending->event.type;
    int member = type == ORR_EVENT_RECEIVED ? find_recipient(rig, pending) : pending->member;

    if (member == NOBODY ||
        (type != ORR_EVENT_RECEIVED && pending->start != rig->members[member].starts) ||
        (type == ORR_EVENT_TIME && pending->at_ns != rig->members[member].wakes_ns)) {
        return;
    }
    Member *self = &rig->members[member];
    File *file = type == ORR_EVENT_STORED ? find_file(self, pending->generation) : NULL;

    if (self->paused) {
        self->wakes_ns += type == ORR_EVENT_TIME ? 100 * MS : 0;
        schedule(rig, pending->member, 100 * MS, *pending);
        pending->frame = NULL;
        return;
    }
    if (file != NULL) {
        file->synced = MAX(file->synced, pending->size);
        self->config.first_start = false;
    }
    rig_step(rig, member, &pending->event);
}

void
rig_run(Rig *rig, OrrTime duration_ns)
{
    OrrTime end_ns = rig->now_ns + duration_ns;

    while (!g_sequence_is_empty(rig->queue)) {
        GSequenceIter *first = g_sequence_get_begin_iter(rig->queue);
        Pending *pending = g_sequence_get(first);

        if (pending->at_ns > end_ns) {
            break;
        }
        rig->now_ns = pending->at_ns;
        deliver(rig, pending);
        g_sequence_remove(first);
    }
    rig->now_ns = end_ns;
}

int
rig_leader(const Rig *rig)
{
    int holder = rig->token_holder;

    return token_of(rig, holder) != 0 && !rig->members[holder].paused ? holder : NOBODY;
}

int
rig_await_leader(Rig *rig, OrrTime limit_ns)
{
    for (; limit_ns > 0 && rig_leader(rig) == NOBODY; limit_ns -= MS) {
        rig_run(rig, MS);
    }
    return rig_leader(rig);
}

bool
rig_agrees(const Rig *rig)
{
    int leader = rig_leader(rig);
    size_t running = 0;

    for (int i = 0; i < rig->count; i++) {
        running += rig->members[i].group != NULL;
    }
    for (int i = 0; leader != NOBODY && i < rig->count; i++) {
        const Member *member = &rig->members[i];

        if (member->group != NULL && (member->member_count != running ||
                                      strcmp(member->leader, rig->members[leader].name) != 0)) {
            return false;
        }
    }
    for (int i = 0; leader != NOBODY && i < rig->count * rig->count; i++) {
        const Member *member = &rig->members[i / rig->count];
        const Member *other = &rig->members[i % rig->count];

        if (member->group != NULL && other->group != NULL &&
            orr_group_find(member->group, other->name) == NULL) {
            return false;
        }
    }
    return leader != NOBODY;
}

bool
rig_await_agreement(Rig *rig, OrrTime limit_ns)
{
    for (; limit_ns > 0 && !rig_agrees(rig); limit_ns -= 50 * MS) {
        rig_run(rig, 50 * MS);
    }
    return rig_agrees(rig);
}

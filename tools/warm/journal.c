#include "journal.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "audit/value.h"
#include "cli/fault.h"

#define MAGIC "orrery warm 3\n"

static_assert(sizeof(SimJournalHead) == 256);

static uint64_t
digest_of(const SimServers *servers, guint index)
{
    const SimServer *server = sim_server(servers, index);

    return sim_value_hash(orr_bytes_of_string(servers->standalone ? server->name : server->id),
                          0);
}

static char *
path_for(const char *folder, const char *source, uint64_t node)
{
    return g_strdup_printf("%s/warm-%016" G_GINT64_MODIFIER "x.journal", folder,
                           sim_value_hash(orr_bytes_of_string(source), node));
}

/* The name does not depend on the node that the user names, since that one may fail. Nodes may
 * have joined since an earlier run, so its journal may be named after any node. */
char *
sim_journal_path(const char *source, const SimServers *target)
{
    g_autofree char *folder = g_build_filename(g_get_user_state_dir(), "orrery", NULL);
    uint64_t lowest = UINT64_MAX;

    for (guint i = 0; i < target->all->len; i++) {
        g_autofree char *path = path_for(folder, source, digest_of(target, i));

        if (g_file_test(path, G_FILE_TEST_EXISTS)) {
            return g_steal_pointer(&path);
        }
        lowest = MIN(lowest, digest_of(target, i));
    }
    (void)g_mkdir_with_parents(folder, 0700);
    return path_for(folder, source, lowest);
}

static bool
refuse(const SimJournal *self, SimFault fault, const char *why, GError **error)
{
    g_set_error(error, SIM_FAULT, (int)fault, "journal %s: %s; --journal names another file",
                self->path, why);
    return false;
}

bool
sim_journal_write(SimJournal *journal, uint64_t offset, OrrBytes bytes, GError **error)
{
    for (size_t done = 0; done < bytes.size;) {
        ssize_t size =
            pwrite(journal->fd, bytes.data + done, bytes.size - done, (off_t)(offset + done));

        if (size < 0) {
            return refuse(journal, SIM_FAULT_IO, g_strerror(errno), error);
        }
        done += (size_t)size;
    }
    journal->size = MAX(journal->size, offset + bytes.size);
    return true;
}

bool
sim_journal_save_head(SimJournal *journal, GError **error)
{
    return sim_journal_write(journal, 0, orr_bytes(&journal->head, sizeof journal->head),
                             error);
}

bool
sim_journal_is_empty(const SimJournal *journal)
{
    return journal->size <= sizeof journal->head;
}

void
sim_journal_rewind(SimJournal *journal)
{
    journal->offset = sizeof journal->head;
    journal->record = (OrrWarmRecord){0};
}

static OrrStatus
read_record(SimJournal *self)
{
    OrrStatus status = ORR_AGAIN;
    size_t size = 0;

    while (status == ORR_AGAIN && self->offset + size <= self->size) {
        uint8_t *bytes = g_byte_array_set_size(self->buffer, (guint)size)->data;

        if (size > 0 && pread(self->fd, bytes, size, (off_t)self->offset) != (ssize_t)size) {
            return ORR_IO;
        }
        status = orr_warm_record_open(orr_bytes(bytes, size), &self->record, &size);
    }
    self->offset += status == ORR_OK ? size : 0;
    return status;
}

uint64_t
sim_journal_count(SimJournal *journal)
{
    uint64_t count = 0;

    for (sim_journal_rewind(journal); read_record(journal) == ORR_OK;) {
        count += orr_warm_record_count(&journal->record);
    }
    return count;
}

bool
sim_journal_next(SimJournal *journal, OrrWarmKey *key)
{
    while (!orr_warm_record_next(&journal->record, key)) {
        if (read_record(journal) != ORR_OK) {
            journal->record = (OrrWarmRecord){0};
            return false;
        }
    }
    return true;
}

size_t
sim_journal_skip_confirmed(SimJournal *journal)
{
    const size_t count = orr_warm_record_count(&journal->record);

    if (count < journal->record.outcomes.size) {
        return 0;
    }
    journal->record = (OrrWarmRecord){0};
    return count;
}

static bool
is_about(const SimJournal *self, const SimServers *target)
{
    for (guint i = 0; i < target->all->len * SIM_JOURNAL_NODES; i++) {
        if (self->head.nodes[i % SIM_JOURNAL_NODES] ==
            digest_of(target, i / SIM_JOURNAL_NODES)) {
            return true;
        }
    }
    return false;
}

static bool
read_old(SimJournal *self, const SimServers *target, GError **error)
{
    OrrStatus status = ORR_OK;
    uint8_t head[sizeof self->head];

    if (pread(self->fd, head, sizeof head, 0) != sizeof head ||
        memcmp(head, MAGIC, sizeof MAGIC) != 0) {
        return refuse(self, SIM_FAULT_DATA, "this is no journal of orrery warm", error);
    }
    memcpy(&self->head, head, sizeof head);
    if (!is_about(self, target)) {
        return refuse(self, SIM_FAULT_USAGE, "it belongs to another cluster", error);
    }
    sim_journal_rewind(self);
    while (status == ORR_OK) {
        status = read_record(self);
    }
    if (status != ORR_AGAIN) {
        return refuse(self, SIM_FAULT_DATA, "it is damaged; delete it to begin anew", error);
    }
    self->size = self->offset;
    return ftruncate(self->fd, (off_t)self->size) == 0 ||
           refuse(self, SIM_FAULT_IO, g_strerror(errno), error);
}

static bool
open_file(SimJournal *self, const SimServers *target, GError **error)
{
    struct stat facts;

    self->fd = open(self->path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (self->fd < 0 || fstat(self->fd, &facts) != 0) {
        return refuse(self, SIM_FAULT_IO, g_strerror(errno), error);
    }
    if (!S_ISREG(facts.st_mode)) {
        return refuse(self, SIM_FAULT_USAGE, "this is no plain file", error);
    }
    if (fcntl(self->fd, F_SETLK, &(struct flock){.l_type = F_WRLCK}) != 0) {
        return refuse(self, SIM_FAULT_USAGE, "another run uses it", error);
    }
    self->size = (uint64_t)facts.st_size;
    self->is_new = self->size == 0;
    if (!self->is_new) {
        return read_old(self, target, error);
    }
    memcpy(self->head.magic, MAGIC, sizeof MAGIC);
    for (guint i = 0; i < MIN(target->all->len, SIM_JOURNAL_NODES); i++) {
        self->head.nodes[i] = digest_of(target, i);
    }
    return sim_journal_save_head(self, error);
}

SimJournal *
sim_journal_new(const char *path, const SimServers *target, GError **error)
{
    SimJournal *self = g_new0(SimJournal, 1);

    self->path = g_strdup(path);
    self->buffer = g_byte_array_new();
    if (!open_file(self, target, error)) {
        sim_journal_free(self);
        return NULL;
    }
    return self;
}

void
sim_journal_free(SimJournal *journal)
{
    if (journal == NULL) {
        return;
    }
    if (journal->fd >= 0) {
        (void)close(journal->fd);
    }
    g_byte_array_unref(journal->buffer);
    g_free(journal->path);
    g_free(journal);
}

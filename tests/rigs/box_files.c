/* box_files.c - the files of the nodes in a box, and what a test can do to them. */
#include "box.h"

static void
drop_files(BoxNode *node, bool keep_state)
{
    for (guint i = 0; i < node->files->len;) {
        BoxFile *file = g_ptr_array_index(node->files, i);

        if (keep_state && (file->kind == ORR_FILE_STATE || file->kind == ORR_FILE_CONFIG)) {
            i++;
            continue;
        }
        g_byte_array_unref(file->bytes);
        g_free(file);
        g_ptr_array_remove_index(node->files, i);
    }
}

void
box_wipe(Box *box, size_t index, bool keep_state)
{
    drop_files(&box->nodes[index], keep_state);
}

void
box_drop_file(Box *box, size_t index, OrrFileKind kind)
{
    GPtrArray *files = box->nodes[index].files;

    for (guint i = files->len; i-- > 0;) {
        BoxFile *file = g_ptr_array_index(files, i);

        if (file->kind == kind) {
            g_byte_array_unref(file->bytes);
            g_free(file);
            g_ptr_array_remove_index(files, i);
        }
    }
}

void
box_damage(Box *box, size_t index, OrrFileKind kind, size_t at)
{
    GPtrArray *files = box->nodes[index].files;

    for (guint i = 0; i < files->len; i++) {
        BoxFile *file = g_ptr_array_index(files, i);

        if (file->kind == kind) {
            g_assert(at < file->bytes->len);
            file->bytes->data[at] ^= 1;
            return;
        }
    }
}

BoxFile *
box_find_file(BoxNode *node, OrrFileKind kind, uint32_t generation, bool make)
{
    BoxFile *file;

    for (guint i = 0; i < node->files->len; i++) {
        file = g_ptr_array_index(node->files, i);
        if (file->kind == kind && file->generation == generation) {
            return file;
        }
    }
    if (!make) {
        return NULL;
    }
    file = g_new0(BoxFile, 1);
    file->kind = kind;
    file->generation = generation;
    file->bytes = g_byte_array_new();
    g_ptr_array_add(node->files, file);
    return file;
}

void
box_cut_power(Box *box, size_t index)
{
    box_kill(box, index);
    for (guint i = 0; i < box->nodes[index].files->len; i++) {
        BoxFile *file = g_ptr_array_index(box->nodes[index].files, i);

        g_byte_array_set_size(file->bytes, MIN(file->synced, file->bytes->len));
    }
}

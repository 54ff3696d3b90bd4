#include "secret.h"

#include <glib.h>
#include <string.h>

#include "nearest.h"

#define KEY_LETTERS G_CSET_a_2_z G_CSET_A_2_Z "-_"
#define KEY_SIZE_MAX 32u
#define TYPOS_MAX 2u

bool
config_names_secret(const char *text)
{
    static const char *const SECRETS[] = {
        "requirepass", "password",       "masterauth",        "primaryauth",
        "bus-key",     "rename-command", "tls-key-file-pass", "tls-client-key-file-pass",
        NULL};
    g_autofree char *key =
        g_ascii_strdown(text, (gssize)MIN(strspn(text, KEY_LETTERS), KEY_SIZE_MAX));

    g_strdelimit(key, "_", '-');
    for (size_t i = 0; SECRETS[i] != NULL; i++) {
        if (config_distance(key, SECRETS[i]) <= TYPOS_MAX) {
            return true;
        }
    }
    return strcmp(key, "user") == 0;
}

void
config_hide(char *text)
{
    char *to = text;

    for (const char *at = text; *at != '\0'; at++) {
        if (((unsigned char)*at & 0xc0) != 0x80) { /* the first byte of a character */
            *to++ = '*';
        }
    }
    *to = '\0';
}

void
config_hide_secrets(char *line)
{
    if (g_str_has_prefix(line, "--") && strstr(line, "**") != NULL) {
        return; /* the reader of a command line has hidden its secrets word by word */
    }
    for (char *at = line; *at != '\0'; at += strcspn(at, "{,#")) {
        at += strcspn(at, G_CSET_a_2_z G_CSET_A_2_Z);
        if (config_names_secret(at)) {
            at += strspn(at, KEY_LETTERS);
            at += *at == '"' || *at == '\'';
            at += *at == ':' || *at == '=';
            config_hide(at + strspn(at, " \t"));
            return;
        }
    }
}

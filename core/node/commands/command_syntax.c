/* command_syntax.c - what words a command takes, for COMMAND DOCS: clients complete and explain
 * what is typed by it.
 *
 * It is written as people write it, and as HELP prints it:
 *
 *     <key> <value> [NX|XX] [GET] [EX <seconds>|KEEPTTL]
 *
 * <name> is a value, a word in capitals is itself, [...] may be left out, (...) and | choose,
 * ... repeats what is before it. Out of this text the tree is made that Redis answers.
 */
#include "node/commands/command.h"

#include <glib.h>

#define TIME                                                                                   \
    "EX <seconds>|PX <milliseconds>|EXAT <unix-time-seconds>|PXAT <unix-time-milliseconds>"
#define WHEN "[NX|XX|GT|LT]"
#define NAMED " FIELDS <numfields> <field> ..."
#define RESTORED                                                                               \
    "<key> <ttl> <serialized-value> [REPLACE] [ABSTTL] [IDLETIME <seconds>] [FREQ "            \
    "<frequency>]"

/* Of commands without subcommands; those have theirs in their rows. */
static const struct {
    const char *names; /* each between spaces */
    const char *syntax;
} SYNTAX[] = {
    {" get getdel incr decr strlen persist ttl pttl expiretime pexpiretime type dump hgetall "
     "hkeys hvals hlen ",
     "<key>"},
    {" set ", "<key> <value> [NX|XX|IFEQ <comparison-value>] [GET] [" TIME "|KEEPTTL]"},
    {" getex ", "<key> [" TIME "|PERSIST]"},
    {" append delifeq getset setnx ", "<key> <value>"},
    {" msetex ", "<numkeys> (<key> <value>) ... [NX|XX] [" TIME "|KEEPTTL]"},
    {" setex ", "<key> <seconds> <value>"},
    {" psetex ", "<key> <milliseconds> <value>"},
    {" setrange ", "<key> <offset> <value>"},
    {" getrange substr ", "<key> <start> <end>"},
    {" incrby incrbyfloat ", "<key> <increment>"},
    {" decrby ", "<key> <decrement>"},
    {" del unlink exists touch mget watch ", "<key> ..."},
    {" mset msetnx ", "(<key> <value>) ..."},
    {" lcs ", "<key1> <key2> [LEN] [IDX] [MINMATCHLEN <len>] [WITHMATCHLEN]"},
    {" getbit ", "<key> <offset>"},
    {" setbit ", "<key> <offset> <bit>"},
    {" bitcount ", "<key> [<start> <end> [BYTE|BIT]]"},
    {" bitpos ", "<key> <bit> [<start> [<end> [BYTE|BIT]]]"},
    {" bitop ", "(AND|OR|XOR|NOT) <destkey> <key> ..."},
    {" bitfield ",
     "<key> [GET <encoding> <offset>|[OVERFLOW (WRAP|SAT|FAIL)] (SET <encoding> <offset> "
     "<value>|INCRBY <encoding> <offset> <increment>)] ..."},
    {" bitfield_ro ", "<key> [GET <encoding> <offset>] ..."},
    {" hget hexists hstrlen ", "<key> <field>"},
    {" hmget hdel ", "<key> <field> ..."},
    {" hset hmset ", "<key> (<field> <value>) ..."},
    {" hsetnx ", "<key> <field> <value>"},
    {" hincrby hincrbyfloat ", "<key> <field> <increment>"},
    {" hrandfield ", "<key> [<count> [WITHVALUES]]"},
    {" hexpire ", "<key> <seconds> " WHEN NAMED},
    {" hpexpire ", "<key> <milliseconds> " WHEN NAMED},
    {" hexpireat ", "<key> <unix-time-seconds> " WHEN NAMED},
    {" hpexpireat ", "<key> <unix-time-milliseconds> " WHEN NAMED},
    {" hgetex ", "<key> [" TIME "|PERSIST]" NAMED},
    {" hsetex ",
     "<key> [NX|XX] [FNX|FXX] [" TIME "|KEEPTTL] FIELDS <numfields> (<field> <value>) ..."},
    {" httl hpttl hexpiretime hpexpiretime hpersist hgetdel ",
     "<key> FIELDS <numfields> <field> ..."},
    {" hscan ", "<key> <cursor> [MATCH <pattern>] [COUNT <count>] [NOVALUES]"},
    {" scan ", "<cursor> [MATCH <pattern>] [COUNT <count>] [TYPE <type>]"},
    {" keys ", "<pattern>"},
    {" copy ", "<source> <destination> [DB <destination-db>] [REPLACE]"},
    {" rename renamenx ", "<key> <newkey>"},
    {" move ", "<key> <db>"},
    {" expire ", "<key> <seconds> " WHEN},
    {" pexpire ", "<key> <milliseconds> " WHEN},
    {" expireat ", "<key> <unix-time-seconds> " WHEN},
    {" pexpireat ", "<key> <unix-time-milliseconds> " WHEN},
    {" restore restore-asking ", RESTORED},
    {" migrate ",
     "<host> <port> <key> <destination-db> <timeout> [COPY] [REPLACE] [AUTH <password>|AUTH2 "
     "<username> <password>] [KEYS <key> ...]"},
    {" wait ", "<numreplicas> <timeout>"},
    {" publish ", "<channel> <message>"},
    {" spublish ", "<shardchannel> <message>"},
    {" subscribe ", "<channel> ..."},
    {" ssubscribe ", "<shardchannel> ..."},
    {" psubscribe ", "<pattern> ..."},
    {" unsubscribe ", "[<channel> ...]"},
    {" sunsubscribe ", "[<shardchannel> ...]"},
    {" punsubscribe ", "[<pattern> ...]"},
    {" auth ", "[<username>] <password>"},
    {" hello ", "[<protover> [AUTH <username> <password>] [SETNAME <clientname>]]"},
    {" echo ", "<message>"},
    {" ping ", "[<message>]"},
    {" select ", "<index>"},
    {" swapdb ", "<index1> <index2>"},
    {" flushall flushdb ", "[ASYNC|SYNC]"},
    {" info ", "[<section> ...]"},
    {" bgsave ", "[SCHEDULE]"},
    {" shutdown ", "[NOSAVE|SAVE] [NOW] [FORCE] [ABORT]"},
    {" lolwut ", "[VERSION <version>]"},
};

static const char *
syntax_of(const OrrCommand *command)
{
    g_autofree char *wanted = g_strdup_printf(" %s ", command->name);

    if (command->syntax != NULL || command->parent != NULL) {
        return command->syntax;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(SYNTAX); i++) {
        if (strstr(SYNTAX[i].names, wanted) != NULL) {
            return SYNTAX[i].syntax;
        }
    }
    return NULL;
}

/* Reading it */

typedef enum WordKind {
    WORD_VALUE,
    WORD_ITSELF,
    WORD_CHOICE, /* one of its parts */
    WORD_ROW,    /* all of its parts */
} WordKind;

typedef struct Word {
    WordKind kind;
    OrrBytes name;  /* of a value */
    OrrBytes token; /* the word itself, or the one in front of a value */
    bool optional;
    bool multiple;
    GPtrArray *parts; /* of Word; NULL: none */
} Word;

static void
free_word(gpointer data)
{
    Word *word = data;

    g_clear_pointer(&word->parts, g_ptr_array_unref);
    g_free(word);
}

static Word *
word_new(WordKind kind)
{
    Word *word = g_new0(Word, 1);

    word->kind = kind;
    if (kind == WORD_CHOICE || kind == WORD_ROW) {
        word->parts = g_ptr_array_new_with_free_func(free_word);
    }
    return word;
}

/* A row or choice of one is that one. */
static Word *
unwrap(Word *word)
{
    Word *only;

    if (word->parts == NULL || word->parts->len != 1) {
        return word;
    }
    only = g_ptr_array_steal_index(word->parts, 0);
    free_word(word);
    return only;
}

static void
skip_spaces(const char **at)
{
    while (**at == ' ') {
        ++*at;
    }
}

static OrrBytes
take_until(const char **at, const char *ends)
{
    const char *begin = *at;

    while (**at != '\0' && strchr(ends, **at) == NULL) {
        ++*at;
    }
    return orr_bytes(begin, (size_t)(*at - begin));
}

static Word *read_choice(const char **at);

static Word *
read_word(const char **at)
{
    char first = **at;
    Word *word;

    if (first == '[' || first == '(') {
        ++*at;
        word = read_choice(at);
        *at += **at != '\0'; /* the other bracket */
        word->optional |= first == '[';
    } else if (first == '<') {
        ++*at;
        word = word_new(WORD_VALUE);
        word->name = take_until(at, ">");
        *at += **at != '\0';
    } else {
        OrrBytes token = take_until(at, " |])");

        skip_spaces(at);
        word = **at == '<' ? read_word(at) : word_new(WORD_ITSELF);
        word->token = token;
        return word;
    }
    skip_spaces(at);
    if (strncmp(*at, "...", 3) == 0) {
        *at += 3;
        word->multiple = true;
    }
    return word;
}

static Word *
read_row(const char **at)
{
    Word *row = word_new(WORD_ROW);

    for (skip_spaces(at); **at != '\0' && strchr("|])", **at) == NULL; skip_spaces(at)) {
        g_ptr_array_add(row->parts, read_word(at));
    }
    return unwrap(row);
}

static Word *
read_choice(const char **at)
{
    Word *choice = word_new(WORD_CHOICE);

    g_ptr_array_add(choice->parts, read_row(at));
    while (**at == '|') {
        ++*at;
        g_ptr_array_add(choice->parts, read_row(at));
    }
    return unwrap(choice);
}

/* Answering */

static const char *
type_of(const Word *word, const OrrCommand *command)
{
    static const struct {
        const char *type;
        const char *names;
    } TYPES[] = {
        {"key", " key key1 key2 source destination destkey newkey "},
        {"integer",
         " increment seconds milliseconds ttl frequency offset start end bit count cursor "
         "decrement len "
         "destination-db db index index1 index2 port timeout numreplicas protover version id "
         "clientid slot start-slot end-slot config-epoch bus-port "},
        {"unix-time", " unix-time-seconds unix-time-milliseconds "},
        {"pattern", " pattern "},
    };
    g_autofree char *wanted =
        g_strdup_printf(" %.*s ", (int)word->name.size, (const char *)word->name.data);

    if (strstr(command->name, "float") != NULL && strcmp(wanted, " increment ") == 0) {
        return "double";
    }
    for (size_t i = 0; i < G_N_ELEMENTS(TYPES); i++) {
        if (strstr(TYPES[i].names, wanted) != NULL) {
            return TYPES[i].type;
        }
    }
    return "string";
}

static void
reply_flags(OrrReply *reply, const Word *word)
{
    orr_reply_bulk_string(reply, "flags");
    orr_reply_set(reply, (size_t)word->optional + word->multiple);
    if (word->optional) {
        orr_reply_simple(reply, "optional");
    }
    if (word->multiple) {
        orr_reply_simple(reply, "multiple");
    }
}

static void
reply_name(OrrReply *reply, const Word *word)
{
    static const char *const NAMES[] = {[WORD_CHOICE] = "choice", [WORD_ROW] = "options"};

    orr_reply_bulk_string(reply, "name");
    if (word->kind == WORD_ITSELF) {
        g_autofree char *lower =
            g_ascii_strdown((const char *)word->token.data, (gssize)word->token.size);

        orr_reply_bulk_string(reply, lower);
    } else if (word->kind == WORD_VALUE) {
        orr_reply_bulk(reply, word->name);
    } else {
        orr_reply_bulk_string(reply, NAMES[word->kind]);
    }
}

static void reply_parts(OrrReply *reply, const GPtrArray *parts, const OrrCommand *command);

static void
reply_word(OrrReply *reply, const Word *word, const OrrCommand *command)
{
    static const char *const TYPES[] = {
        [WORD_ITSELF] = "pure-token", [WORD_CHOICE] = "oneof", [WORD_ROW] = "block"};
    const char *type = word->kind == WORD_VALUE ? type_of(word, command) : TYPES[word->kind];
    bool is_key = strcmp(type, "key") == 0;
    bool flagged = word->optional || word->multiple;

    orr_reply_map(reply, 2 + (size_t)is_key + (word->token.size > 0) + flagged +
                             (word->parts != NULL));
    reply_name(reply, word);
    orr_reply_bulk_string(reply, "type");
    orr_reply_bulk_string(reply, type);
    if (is_key) {
        orr_reply_bulk_string(reply, "key_spec_index");
        orr_reply_integer(reply, 0);
    }
    if (word->token.size > 0) {
        orr_reply_bulk_string(reply, "token");
        orr_reply_bulk(reply, word->token);
    }
    if (flagged) {
        reply_flags(reply, word);
    }
    if (word->parts != NULL) {
        orr_reply_bulk_string(reply, "arguments");
        reply_parts(reply, word->parts, command);
    }
}

static void
reply_parts(OrrReply *reply, const GPtrArray *parts, const OrrCommand *command)
{
    orr_reply_array(reply, parts->len);
    for (guint i = 0; i < parts->len; i++) {
        reply_word(reply, g_ptr_array_index(parts, i), command);
    }
}

bool
orr_command_has_arguments(const OrrCommand *command)
{
    return syntax_of(command) != NULL;
}

void
orr_command_reply_arguments(OrrReply *reply, const OrrCommand *command)
{
    const char *at = syntax_of(command);
    Word *all = read_choice(&at);

    if (all->kind == WORD_ROW && !all->optional && !all->multiple) {
        reply_parts(reply, all->parts, command);
    } else {
        orr_reply_array(reply, 1);
        reply_word(reply, all, command);
    }
    free_word(all);
}

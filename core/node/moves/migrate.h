/* migrate.h - an order to move keys to another node, as MIGRATE gives it. Private. */
#ifndef ORR_NODE_MIGRATE_H
#define ORR_NODE_MIGRATE_H

#include "node/base/receipt.h"
#include "node/internal.h"

#define ORR_ERROR_MIGRATE_IO "IOERR error or timeout writing to target instance"
/* For the receipt: all keys were gone when their turn came. */
#define ORR_ERROR_MIGRATE_NO_KEY "NOKEY"

typedef struct OrrMigrate {
    OrrReceipt receipt;
    const OrrMember *target; /* NULL: no member, but whoever answers there: */
    OrrBytes host;           /* an ip or a name; lent, as all words are */
    uint16_t port;
    OrrBytes user;     /* of AUTH2; or no data */
    OrrBytes password; /* of AUTH and AUTH2; or no data */
    int64_t database;
    bool copy;
    bool replace;
    OrrTime timeout_ns; /* of silence */
    const OrrBytes *keys;
    size_t key_count;
} OrrMigrate;

typedef enum OrrMigrateStatus {
    ORR_MIGRATE_BEGUN,   /* the receipt is answered later */
    ORR_MIGRATE_NO_KEY,  /* none of them is here */
    ORR_MIGRATE_BUSY,    /* too many at once */
    ORR_MIGRATE_OLD,     /* the target cannot store when fields expire, and some of them do */
    ORR_MIGRATE_CLOSING, /* The target returns the keys of the slot. */
} OrrMigrateStatus;

/* The slot whose objects of these keys go to the target: that of the keys, or with
 * `hash-slot-by: field`, where one key has objects in many, the first open one that has any. */
uint16_t orr_node_migrate_slot(const OrrNode *node, const OrrMigrate *wish);

OrrMigrateStatus orr_node_migrate(OrrNode *node, const OrrMigrate *wish, OrrEffects *out);

#endif

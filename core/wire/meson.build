core_sources += files('resp_item.c', 'resp_reply.c', 'resp_request.c')
core_sources += files('body.c', 'bus.c', 'bus_seal.c', 'claims.c', 'contact.c')
core_sources += files('fact.c', 'fields.c', 'replay.c')

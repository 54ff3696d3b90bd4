/* face.h - where and by what name others, and clients, find it */
#ifndef ORR_NODE_FACE_H
#define ORR_NODE_FACE_H

#include <orrery/members.h>
#include <orrery/node.h>

OrrAddress orr_node_announced(const OrrNode *node);
void orr_node_set_face(OrrNode *node);
/* Stores the ORR_FACT_CONTACT of a pulse; empty: the pulse has none. */
void orr_node_note_contact(OrrMember *peer, OrrBytes encoded);
/* The settings are others. */
void orr_node_show_face(OrrNode *node, OrrEffects *out);

#endif

#include "node/lww/lww_node.h"

OrrLww *
orr_node_lww(const OrrNode *node)
{
    return node->lww.machine;
}

/* brief.h - makes a user's text fit for a message. */
#ifndef CONFIG_BRIEF_H
#define CONFIG_BRIEF_H

/* Like config_visible(), and a very long text loses its middle. Owned by the caller. */
char *config_brief(const char *text);

#endif

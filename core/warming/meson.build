core_sources += files('journal.c', 'requests.c', 'rounds.c', 'survey.c', 'warming.c')

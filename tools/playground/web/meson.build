playground_sources += files()

# Each manual page, with its source. Without lowdown none is built.
sources = {'lokt-guide.7': 'README.md'}
foreach page : ['lokt.1', 'lokt.5', 'lokt-formats.5', 'lokt-cluster.7', 'lokt-containers.7', 'lokt-cron.7',
  'lokt-guard.7', 'lokt-jobs.7', 'lokt-problems.7', 'lokt-upgrading.7', 'loktfs.8']
  sources += {page: page + '.md'}
endforeach

# A page quotes the headings of the pages that it links to.
read_too = ['roff.awk']
foreach page, source : sources
  read_too += source
endforeach

lowdown = find_program('lowdown', required: false)
pages = []
foreach page, source : lowdown.found() ? sources : {}
  pages += custom_target(page, input: source, output: page, depend_files: read_too,
    command: [find_program('to-man'), page, '@INPUT@', lowdown], capture: true, install: true,
    install_dir: get_option('prefix') / get_option('mandir') / 'man' + page.substring(-1))
endforeach

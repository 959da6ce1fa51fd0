# Installs the documents, the completions and the units.
data = get_option('prefix') / get_option('datadir')
install_data('../../../LICENSE', install_dir: data / 'doc/lokt')
# The pictures and links of these pages lead into the source tree, so the installed copies have none.
foreach page : ['README.md', 'tools/docs/CHANGELOG.md']
  configure_file(input: '../../..' / page, output: '@PLAINNAME@', capture: true,
    command: ['sed', '-E', '/^!\\[/,+1d; s/\\[([^]]*)\\]\\([^)]*\\)/\\1/g', '@INPUT@'],
    install_dir: data / 'doc/lokt')
endforeach
install_subdir('../../../examples', install_dir: data / 'doc/lokt')
foreach file, where : {
    'lokt.bash': 'bash-completion/completions/lokt',
    '_lokt': 'zsh/site-functions/_lokt',
    'lokt.fish': 'fish/vendor_completions.d/lokt.fish'}
  install_data(file, rename: where, install_dir: data)
endforeach
install_symlink('loktfs', pointing_to: 'lokt', install_dir: data / 'bash-completion/completions')
install_symlink('loktfs.fish', pointing_to: 'lokt.fish',
  install_dir: data / 'fish/vendor_completions.d')
configure_file(input: 'loktfs@.service.in', output: 'loktfs@.service',
  configuration: {'sbindir': get_option('prefix') / get_option('sbindir')},
  install_dir: get_option('prefix') / 'lib/systemd/system')
install_data('loktfs-early@.service', install_dir: get_option('prefix') / 'lib/systemd/system')
configure_file(input: 'lokt-cron-jobs.service.in', output: 'lokt-cron-jobs.service',
  configuration: {'datadir': data},
  install_dir: get_option('prefix') / 'lib/systemd/system')
install_data('end-cron-jobs.sh', install_dir: data / 'lokt')

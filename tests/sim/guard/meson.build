# The sanitizers do not follow coroutines.
if get_option('b_sanitize') != 'none'
  subdir_done()
endif

guard_folder = '../../../tools/lokt/commands/guard'
guard_plant = find_program('plant.py')
guard_sources = []
guard_planted = []
foreach name : ['courier.c', 'margin.c', 'renewer.c', 'sublease.c', 'supervise.c', 'warden.c',
    'warden_loop.c', 'watchdog.c']
  guard_sources += files(guard_folder / name)
  guard_planted += custom_target(input: guard_folder / name, output: 'planted_' + name,
    command: [guard_plant, 'write', '@OUTDIR@', '@INPUT@'], depend_files: ['plant.py', '../../harness/helpers/planting.py'])
endforeach

# Its functions have the parameters of those that they replace.
guard_world = static_library('guard-world', 'judge.c', 'main.c', 'others.c', 'plan.c', 'service.c', 'system.c', 'task.c', 'workers.c',
  '../../../tools/lokt/client/view/document.c', '../../../tools/lokt/client/view/view.c',
  c_args: '-Wno-unused-parameter', dependencies: base, override_options: 'b_lto=false')
guard_sims = {}
foreach name, sources : {'lokt-guard-sim': guard_sources, 'lokt-guard-planted': guard_planted}
  guard_sims += {name: executable(name, sources, link_whole: guard_world, dependencies: base,
    include_directories: include_directories(guard_folder), implicit_include_directories: false,
    c_args: ['-include', meson.current_source_dir() / 'system.h'],
    link_args: '-Wl,--wrap=watchdog_init,--wrap=json_slurp,--wrap=say,--wrap=advice_lokt', override_options: 'b_lto=false')}
  programs += guard_sims[name]
endforeach
guard_seeds = ['--seeds', '1-12000']
test('guard-sim', guard_sims['lokt-guard-sim'], args: guard_seeds, suite: 'once', timeout: limit, priority: 1)
test('guard-sim-short', guard_sims['lokt-guard-sim'], args: ['--seeds', '1-2000'], suite: ['once', 'first'], timeout: limit)
# These seeds have failed in a search.
foreach seed : ['5604880', '23181766572643', '23181766637262', '23181766794470', '23181766853755', '23181766855734', '23181766930066', '23181766970685',
    '49953737895746', '49953738073263', '49953738217401', '49953738582171', '65325969052354', '164006599', '165023839']
  test('guard-sim-' + seed, guard_sims['lokt-guard-sim'], args: ['--seed', seed], suite: 'once', timeout: limit)
endforeach
test('guard-sim-planted', guard_plant, args: ['check', guard_sims['lokt-guard-planted'], guard_seeds], suite: ['once', 'release'],
  timeout: limit)

# Each folder registers its own tests. tests/README.md explains the suites.
# Long tests start first: priority 2 is for those of a minute, and 1 for those of a quarter of a minute.
# tools/test builds only what its tests name in `depends`.
bash = find_program('bash')
strict = find_program('harness/helpers/strict') # for scripts that do not source harness/lib.sh
in_build = ['LOKT_BUILD=' + meson.project_build_root()]
limit = 1000 # seconds. It only ends a test that hangs, and is above that of harness/lib.sh, which cleans up
unchecked = 'b_sanitize=none' # for programs that are started thousands of times, and are not what is tested
programs = [loktfs_exe, lokt_exe] # scripts find these by their names, at the top of the build directory
# The engine with its preconditions, for the simulators to link whole. In a sanitized build, `core` has them already.
core_checked = get_option('b_sanitize') != 'none' ? [] : static_library('core-checked', core_engine_sources,
  c_args: '-DLOKT_PRECONDITIONS', dependencies: core_base, override_options: 'b_lto=false', build_by_default: false)

subdir('core')
subdir('harness/helpers')
subdir('speed')
subdir('mount')
subdir('stories/histories')
subdir('stories/referee')
subdir('stories/comeback')
subdir('sim/cluster')
subdir('sim/guard')
subdir('memory')
subdir('sim/server')
subdir('fuzz')
subdir('stories/programs')
subdir('promises')
subdir('playground')
subdir('platforms/containers')

foreach program : programs
  if import('fs').parent(program.full_path()) != meson.project_build_root()
    run_command('ln', '-sfr', program.full_path(), meson.project_build_root(), check: true)
  endif
endforeach

test('layers', strict, args: [files('tree/layers.sh'), meson.project_source_root(), meson.project_build_root()],
  suite: 'once', timeout: limit, depends: [cluster_lib, daemon_lib, loktfs_exe, lokt_exe, get_variable('playground_exe', [])])
test('oldest', strict, args: [files('tree/oldest.sh'), meson.project_build_root(), loktfs_exe, lokt_exe, get_variable('playground_exe', [])],
  suite: 'once', timeout: limit)
test('deps', strict, args: files('tree/deps.sh'), suite: 'once', timeout: limit)
test('build-failure', strict, args: files('tree/build-failure.sh'), suite: 'once', timeout: limit)
test('by-name', strict, args: files('tree/by-name.sh'), suite: 'once', timeout: limit)
test('unique-names', find_program('python3'), args: [files('harness/helpers/pick.py'), meson.project_build_root()], suite: ['once', 'first'])
test('harness-index', strict, args: files('tree/harness-index.sh'), suite: 'once', timeout: limit)
test('lean', strict, args: [files('tree/lean.sh'), lokt_exe], suite: 'once', timeout: limit)
test('links', find_program('python3'), args: files('tree/links.py'), suite: 'once', timeout: limit)
test('lint', strict, args: [files('tree/lint.sh'), meson.project_source_root(), meson.project_build_root()],
  suite: ['extra', 'once', 'background'], timeout: 3600, depends: commit_h)
test('examples', bash, args: files('tree/examples.sh'), suite: ['mount', 'once'], priority: 1, kwargs: on_mount)
test('coverage', files('coverage'), suite: ['proof', 'background'], timeout: 3600)

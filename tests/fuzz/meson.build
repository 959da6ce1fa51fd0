# The corpus and half a minute of fuzzing, in the build with clang. Compiling takes longer, so it is not optimized.
if meson.get_compiler('c').get_id() == 'clang'
  test('fuzz', bash, args: [files('run'), '--seconds', '30', '--seed', '1'], suite: 'proof', timeout: limit, priority: 2,
    env: ['FUZZ_BUILD=' + meson.project_build_root() / 'fuzz', 'FUZZ_LEVEL=0'])
endif

# `samples` builds and runs these.
if not zstd.found()
  subdir_done()
endif
tapped = {'link_with': cluster_lib, 'dependencies': core, 'override_options': ['b_lto=false'], 'build_by_default': false}
taps = '-Wl,--wrap=machine_load,--wrap=machine_apply,--wrap=pack_bytes'
executable('tap-sim', 'tap.c', objects: lokt_cluster_sim.extract_objects(cluster_sim), link_args: [taps, cluster_heap], kwargs: tapped)
executable('tap-story', 'tap.c', 'tap_story.c', link_args: taps, kwargs: tapped)

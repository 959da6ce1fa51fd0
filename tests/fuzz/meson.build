# A minute of fuzzing, in the build with clang; `run` does the rest.
if meson.get_compiler('c').get_id() == 'clang'
  test('fuzz', bash, args: [files('run'), '--seconds', '40'], suite: 'proof', timeout: limit, priority: 2,
    env: ['FUZZ_BUILD=' + meson.project_build_root() / 'fuzz'])
endif

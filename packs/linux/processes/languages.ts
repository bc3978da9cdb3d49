/** How to recognise an interpreter, and where it finds code. */
export interface Language {
  /** The name of the executable. */
  readonly program: RegExp;
  /** The library that embeds the interpreter in an application server. */
  readonly embedded?: RegExp;
  readonly source: RegExp;
  /** An option that replaces the script with code or a module name. */
  readonly inline: RegExp;
  /** The first group is a comma-separated list, whose entries start with a library's name. */
  readonly imports: RegExp;
  /** An import whose name is computed, for example from a configuration file. */
  readonly computed: RegExp;
  /** Documentation, whose examples look like imports. */
  readonly comments?: RegExp;
  /** A library that loads others which no source file names. */
  readonly loader?: string;
  /** The environment variable with further directories. */
  readonly variable?: string;
  /** Patterns below the installation prefix. VERSION is that of the executable. */
  readonly libraries: readonly string[];
  readonly standard: readonly string[];
}

export const PYTHON: Language = {
  program: /^(?:platform-)?python[\d.]*$/,
  embedded: /\/libpython[\d.]+\w*\.so/,
  source: /\.py$/,
  inline: /^-[bBdEiIOPqsSuv]*[cm]/,
  imports:
    /(?:(?:^|[;:])[ \t]*(?:import[ \t]|from[ \t](?=[\w.]+[ \t]+import\b))|(?:import_module|__import__)\(['"])([\w., \t]+)/gm,
  computed: /\b(?:import_module|__import__)\((?!\s*['"][\w.]+['"]\s*[,)])|entry_points\(/,
  variable: 'PYTHONPATH',
  libraries: ['lib*/pythonVERSION/*-packages', 'lib/python3/dist-packages'],
  standard: ['lib*/pythonVERSION'],
};

export const LANGUAGES: readonly Language[] = [
  PYTHON,
  {
    program: /^perl[\d.]*$/,
    embedded: /\/mod_perl\.so/,
    source: /\.p[lm]$/,
    inline: /^-[lnpTtw]*[eE]$/,
    imports:
      /(?:\b(?:use|require)[ \t]+(?:(?:base|parent)[ \t]+(?:qw)?\W{1,2})?|^-M|\b(?<!:)(?=[A-Z]\w*::))(\w+)/gm,
    computed: /\b(?:use|require)[ \t("]+[\w:]{0,99}\$|\b(?:use_module|load_class|Module::Load)\b/,
    comments: /^=[a-z][\s\S]*?(?:^=cut|(?![\s\S]))|^[ \t]*#.*/gm,
    variable: 'PERL5LIB',
    libraries: [
      ...['share/perl5', 'share/perl5/*_perl', 'lib*/perl5', 'lib*/perl5/*_perl', 'lib*/perl5/5*'],
      ...['lib/perl5/5*/*_perl', 'lib/*-linux-*/perl5/5*'],
    ],
    standard: ['share/perl/5*', 'lib/*-linux-*/perl/5*', 'lib/*-linux-*/perl-base'],
  },
  {
    program: /^ruby(?:[\d.]*|-mri)$/,
    source: /\.rb$/,
    inline: /^-w?e$/,
    imports: /(?:\b(?:require|load|gem)[ \t(]+['"]|\bautoload\b[ \t(]+:\w+, *['"]|^-r)([\w-]+)/gm,
    computed: /^[ \t]*(?:require|load)[ \t(]+(?:[A-Za-z_@]|"[^"\n]{0,99}#\{)/m,
    loader: 'bundler',
    variable: 'RUBYLIB',
    libraries: [
      ...['lib*/ruby/*_ruby', 'lib*/ruby/*_ruby/*.*.*', 'share/ruby/*_ruby'],
      ...['lib*/ruby/gems/*/gems/*/lib', 'share/gems/gems/*/lib'],
      ...['share/rubygems-integration/*/gems/*/lib', '../var/lib/gems/*/gems/*/lib'],
    ],
    standard: ['lib*/ruby/*.*.*', 'share/ruby'],
  },
  {
    program: /^node(?:js|-\d+)?$/,
    source: /\.[cm]?js$/,
    inline: /^(?:-[ep]|--eval)$/,
    imports: /\b(?:require\(|import[ (]|from )['"]([\w@-]+)/g,
    computed: /\b(?:require|import)\((?!\s*['"][^'"\n]{1,200}['"]\s*[,)])/,
    variable: 'NODE_PATH',
    libraries: ['share/nodejs', 'lib/nodejs', 'lib/*-linux-*/nodejs'],
    standard: [],
  },
  {
    program: /^php(?:-fpm)?[\d.]*$/,
    embedded: /\/libphp[\d.]*\.so/,
    source: /\.php$/,
    inline: /^-r$/,
    imports:
      /\b(?:use[ \t]+\\?|(?:require|include)(?:_once)?[ \t(]*['"](?:\/usr\/share\/php\/)?)(\w+)/g,
    computed: /\b(?:require|include)(?:_once)?[ \t("]*\$|\bspl_autoload_register\b/,
    libraries: ['share/php', 'share/pear'],
    standard: [],
  },
];
